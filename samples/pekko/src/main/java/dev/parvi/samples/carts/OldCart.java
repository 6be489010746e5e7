package dev.parvi.samples.carts;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;

/** The cart of the Pekko application. It takes no snapshots. The mapping needs its events and its event handler. */
public final class OldCart extends EventSourcedBehavior<OldCart.Change, OldCart.Event, OldCart.State> {
    static final Duration IDLE = Duration.ofMinutes(30);
    static final int TAGS = 3;

    public sealed interface Event {}

    public record ItemAdded(String product, int quantity) implements Event {}

    public record Viewed(String page) implements Event {}

    public record Bought(String payment) implements Event {}

    public record TimedOut(String reason) implements Event {}

    public record State(Map<String, Integer> items, boolean isBought, boolean hasTimedOut) {
        static final State EMPTY = new State(Map.of(), false, false);

        State apply(Event event) {
            var next = new HashMap<>(items);
            if (event instanceof ItemAdded added) next.merge(added.product(), added.quantity(), Integer::sum);
            return new State(next, isBought || event instanceof Bought, hasTimedOut || event instanceof TimedOut);
        }
    }

    /** Stores the event unless the cart is closed, and replies with the state. */
    public record Change(Event event, ActorRef<State> replyTo) {}

    private final TimerScheduler<Change> timers;
    private final Change timeOut;

    private OldCart(String id, TimerScheduler<Change> timers, ActorRef<State> ignored) {
        super(PersistenceId.of("Cart", id));
        this.timers = timers;
        this.timeOut = new Change(new TimedOut("idle"), ignored);
    }

    public static Behavior<Change> create(String id) {
        return Behaviors.setup(context -> Behaviors.withTimers(
                timers -> new OldCart(id, timers, context.getSystem().ignoreRef())));
    }

    @Override
    public State emptyState() {
        return State.EMPTY;
    }

    @Override
    public CommandHandler<Change, Event, State> commandHandler() {
        return (state, change) -> {
            if (state.isBought() || state.hasTimedOut()) return Effect().reply(change.replyTo(), state);
            if (change.event() instanceof ItemAdded) timers.startSingleTimer(timeOut, IDLE);
            return Effect().persist(change.event()).thenReply(change.replyTo(), next -> next);
        };
    }

    @Override
    public EventHandler<State, Event> eventHandler() {
        return State::apply;
    }

    @Override
    public Set<String> tagsFor(Event event) {
        return Set.of("carts-" + Math.floorMod(persistenceId().id().hashCode(), TAGS));
    }
}
