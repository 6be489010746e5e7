package dev.parvi.runtime.code;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.logs.Logs;
import dev.parvi.core.memory.InMemoryStore;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.schema.SchemaCheck;
import dev.parvi.core.schema.StoredIndexes;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.persistence.EntityListing.EntityPage;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.samples.auctions.Auction;
import dev.parvi.samples.auctions.AuctionSteps;
import dev.parvi.samples.bank.Account;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class NewTypesTest {
    private final AtomicInteger listings = new AtomicInteger();
    private final Auction auction = new Auction();
    private final AuctionSteps steps = new AuctionSteps();

    /** Like Cassandra, it has no cheap listing of one type. */
    private final EventStore store = new InMemoryStore() {
        @Override
        public boolean listsByPrefix() {
            return false;
        }

        @Override
        public CompletableFuture<EntityPage> entities(String prefix, String cursor, int max) {
            listings.incrementAndGet();
            return super.entities(prefix, cursor, max);
        }
    };

    @BeforeEach
    void serveAccounts() {
        new SchemaCheck(store, List.of(Account.TYPE)).record();
        listings.set(0);
    }

    @Test
    void a_new_type_needs_no_walk_and_its_consumer_misses_no_event() {
        NewTypes.begin(store, auction, List.of(steps));
        var logs = new StoreAdapter(store);
        logs.append("auction/a", 0, List.of(Logs.event(auction.type().event()).build()))
                .join();

        var worker = logs.workerOf("auction/a");
        var cursor = position(worker).orElseThrow().getCursor();
        assertThat(cursor).isNotEmpty();
        assertThat(logs.feed(worker, "auction", cursor, 10).join().events()).hasSize(1);
        assertThat(StoredIndexes.read(store).join().needsBuild(auction)).isFalse();
        assertThat(listings).hasValue(0);
    }

    @Test
    void an_imported_type_is_not_new() {
        Positions.beforeImport(new StoreAdapter(store), "auction").join();
        assertWalks();
    }

    @Test
    void a_type_that_another_node_has_just_recorded_is_not_new() {
        new SchemaCheck(store, List.of(auction.type())).record();
        assertWalks();
    }

    private void assertWalks() {
        NewTypes.begin(store, auction, List.of(steps));
        assertThat(position(0)).isEmpty();
        assertThat(StoredIndexes.read(store).join().needsBuild(auction)).isTrue();
    }

    private Optional<ConsumerPosition> position(int worker) {
        return new PositionLog(new StoreAdapter(store), steps.name(), worker)
                .read()
                .join();
    }
}
