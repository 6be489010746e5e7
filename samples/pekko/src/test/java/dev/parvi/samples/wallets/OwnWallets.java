package dev.parvi.samples.wallets;

import com.google.protobuf.Message;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.persistence.pekkojournal.CheckedMapping;
import dev.parvi.persistence.pekkojournal.JournalEvent;
import dev.parvi.persistence.pekkojournal.JournalMapping;
import dev.parvi.persistence.pekkojournal.JournalSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** The mapping for the wallets of one test, whose ids contain a text. It compares nothing. */
class OwnWallets implements JournalMapping {
    final List<JournalEvent> seen = new CopyOnWriteArrayList<>();
    final WalletMapping all;
    private final String own;

    OwnWallets(WalletMapping all, String own) {
        this.all = all;
        this.own = own;
    }

    @Override
    public Optional<Target> entity(String persistenceId) {
        return persistenceId.contains(own) ? all.entity(persistenceId.replace(own, "")) : Optional.empty();
    }

    @Override
    public List<? extends Message> events(Target entity, JournalEvent stored) {
        seen.add(stored);
        return all.events(entity, stored);
    }

    @Override
    public Message snapshot(Target entity, JournalSnapshot stored) {
        return all.snapshot(entity, stored);
    }

    /** Each class of a mapping counts as other code. */
    static CheckedMapping checked(JournalMapping mapping) {
        return new CheckedMapping(
                mapping,
                Map.of("wallet", new Wallet()),
                "",
                512,
                mapping.getClass().hashCode());
    }

    static long balance(EventStore store, String id) {
        var pipeline = CommandPipeline.of(new Wallet(), id, CommandPipeline.Limits.NO_OUTCOMES);
        store.replay(
                        "wallet/" + id,
                        1,
                        Long.MAX_VALUE,
                        Long.MAX_VALUE,
                        event -> pipeline.replay(StoredEvents.require(event), event.revision()))
                .join();
        return pipeline.state().getCents();
    }

    /** Also compares the last states. */
    static class Checked extends OwnWallets {
        Checked(WalletMapping all, String own) {
            super(all, own);
        }

        @Override
        public OldEntity<?> oldEntity(Target entity) {
            return all.oldEntity(entity);
        }
    }
}
