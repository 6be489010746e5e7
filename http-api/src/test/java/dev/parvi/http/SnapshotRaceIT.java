package dev.parvi.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.http.proto.WalletEvent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Starts many streams during writes at full speed. In each stream, the snapshot and the events must be consistent. */
@Timeout(60)
final class SnapshotRaceIT {
    private static final String ID = WalletHistory.REAL + "hot";
    private static final int WRITERS = 3;
    private static final int READERS = 8;
    private static final int VIEWS_EACH = 15;
    private static final int EVENTS_EACH = 30;
    private static final int DEPOSITS_MAX = 50_000;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger reading = new AtomicInteger(READERS);
    private final AtomicInteger deposits = new AtomicInteger();

    @Test
    void each_reader_gets_the_state_at_a_revision_and_then_each_event_once() throws Exception {
        try (var server = new TestHttpServer("")) {
            for (var n = 0; n < WRITERS; n++) threads.execute(() -> write(server));
            var readers = new ArrayList<CompletableFuture<List<View>>>();
            for (var n = 0; n < READERS; n++)
                readers.add(CompletableFuture.supplyAsync(() -> readViews(server), threads)
                        .whenComplete((views, failure) -> reading.decrementAndGet()));
            var views = readers.stream()
                    .flatMap(reader -> reader.orTimeout(50, TimeUnit.SECONDS).join().stream())
                    .toList();

            var balances = balances(server);
            assertThat(views).hasSize(READERS * VIEWS_EACH).allSatisfy(view -> view.requireFitting(balances));
            assertThat(views.stream().map(View::revision).distinct().count())
                    .as("different moments, with %s deposits", deposits)
                    .isGreaterThan(READERS);
        } finally {
            reading.set(0);
            threads.shutdownNow();
        }
    }

    private void write(TestHttpServer server) {
        while (reading.get() > 0 && deposits.incrementAndGet() < DEPOSITS_MAX) {
            var amount = ThreadLocalRandom.current().nextInt(1, 1_000);
            server.post("/wallet/" + ID + "/deposit", "{\"amount\":" + amount + "}");
        }
    }

    private static List<View> readViews(TestHttpServer server) {
        var views = new ArrayList<View>();
        while (views.size() < VIEWS_EACH) views.add(view(server));
        return views;
    }

    private static View view(TestHttpServer server) {
        try (var lines = SnapshotIT.read(server, "/wallet/" + ID)) {
            var data = lines.filter(line -> line.startsWith("data: "))
                    .limit(EVENTS_EACH + 1)
                    .map(line -> ContractCheck.read(line.substring("data: ".length())))
                    .toList();
            var snapshot = data.get(0);
            return new View(
                    snapshot.path("revision").asLong(),
                    snapshot.path("snapshot").path("balance").asLong(),
                    data.stream()
                            .skip(1)
                            .map(event -> event.path("revision").asLong())
                            .toList(),
                    data.stream()
                            .skip(1)
                            .map(event -> event.at("/event/deposited/amount").asLong())
                            .toList());
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    /** Returns the balances by revision, computed from the stored events. */
    private static List<Long> balances(TestHttpServer server) throws IOException {
        var balances = new ArrayList<>(List.of(0L));
        for (var stored : server.entities.events(ID, 0, Integer.MAX_VALUE >> 1))
            balances.add(balances.get(balances.size() - 1)
                    + WalletEvent.parseFrom(stored.getPayload()).getDeposited().getAmount());
        return balances;
    }

    /** What one reader saw: a balance at a revision, then events. */
    private record View(long revision, long balance, List<Long> revisions, List<Long> amounts) {
        void requireFitting(List<Long> balances) {
            assertThat(balance).as("the balance at " + revision).isEqualTo(balances.get((int) revision));
            assertThat(revisions).hasSize(EVENTS_EACH);
            var sum = balance;
            for (var n = 0; n < EVENTS_EACH; n++) {
                assertThat(revisions.get(n)).isEqualTo(revision + n + 1);
                sum += amounts.get(n);
                assertThat(sum).isEqualTo(balances.get((int) revision + n + 1));
            }
        }
    }
}
