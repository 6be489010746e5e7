package dev.parvi.samples.wallets;

import dev.parvi.entity.Effect;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;

/** The wallet of the Pekko application. The mapping needs only its stored classes. */
public final class OldWallet extends EventSourcedBehavior<OldWallet.Book, OldWallet.Event, OldWallet.State> {
    private static final int SNAPSHOT_EVENTS = 10;

    /** What Jackson serializes. */
    public interface Stored {}

    public sealed interface Event extends Stored {}

    public record Credited(long cents, String source) implements Event {}

    public record Charged(long cents, long feeCents) implements Event {}

    public record Noted(String author, String text) implements Event {}

    public record State(long cents, long events) implements Stored {}

    /** Stores the event, and replies with the balance. */
    public record Book(Event event, ActorRef<Long> replyTo) {}

    private final boolean deletesEvents;

    public OldWallet(String id, boolean deletesEvents) {
        super(PersistenceId.of("Wallet", id));
        this.deletesEvents = deletesEvents;
    }

    @Override
    public State emptyState() {
        return new State(0, 0);
    }

    @Override
    public CommandHandler<Book, Event, State> commandHandler() {
        return (state, book) -> Effect().persist(book.event()).thenReply(book.replyTo(), State::cents);
    }

    @Override
    public EventHandler<State, Event> eventHandler() {
        return (state, event) -> new State(state.cents() + change(event), state.events() + 1);
    }

    private static long change(Event event) {
        if (event instanceof Credited credited) return credited.cents();
        return event instanceof Charged charged ? -charged.cents() - charged.feeCents() : 0;
    }

    @Override
    public Set<String> tagsFor(Event event) {
        return event instanceof Charged ? Set.of("receipts") : Set.of();
    }

    @Override
    public RetentionCriteria retentionCriteria() {
        var snapshots = RetentionCriteria.snapshotEvery(SNAPSHOT_EVENTS, 2);
        return deletesEvents ? snapshots.withDeleteEventsOnSnapshot() : snapshots;
    }
}
