package dev.parvi.testkit.club;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EventContext;
import dev.parvi.testkit.SimulatedProvider;
import dev.parvi.testkit.Simulation;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The consumers, the clients and the invariants of the club. */
public final class Club {
    private static final Anything ANYTHING = Anything.getDefaultInstance();
    private static final String OFFICE = "office";
    private static final String FEE = "fee of ";

    private final SimulatedProvider bank = new SimulatedProvider();
    private final Directory directory = new Directory();

    private Club() {}

    /** Its next release has no {@link Letters}. Steps block, so its seeds are slower. */
    public static Simulation simulation() {
        var club = new Club();
        return club.create().with(new Letters()).nextRelease(club.new Billing());
    }

    public static Simulation withoutLetters() {
        return new Club().create();
    }

    private Simulation create() {
        return Simulation.of(new Patron())
                .with(new Billing())
                .provider(bank)
                .readModel(directory, directory.rows::clear)
                .clients(Club::act)
                .invariant(this::requireCharges)
                .invariant(world ->
                        assertThat(directory.states()).as("the read model").isEqualTo(world.states(PatronEntity.TYPE)))
                .invariant(Club::requireErased);
    }

    private static void act(EntityClient client, RandomGenerator random) {
        var id = random.nextBoolean() ? "a" : "b";
        var name = "person " + random.nextLong() + ".";

        var patrons = PatronClient.of(client);
        var person = patrons.as(name);
        var joined = Joined.newBuilder().setName(name).build();
        switch (random.nextInt(8)) {
            case 0, 1 -> person.join(id, joined);
            case 2, 3 -> person.join(id, joined).thenRun(() -> person.leave(id, ANYTHING));
            case 4, 5 ->
                patrons.donate(id, donation("donation " + random.nextLong())).thenRun(() -> {
                    if (id.equals("a")) patrons.leave(id, ANYTHING);
                });
            case 6 -> patrons.leave(id, ANYTHING);
            default -> patrons.delete(id);
        }
    }

    private static Donated donation(String id) {
        return Donated.newBuilder().setId(id).build();
    }

    /** A deletion cancels the fees that are not due yet. */
    private void requireCharges(Simulation.World world) {
        var states = world.states(PatronEntity.TYPE);
        world.events(PatronEntity.TYPE).forEach((id, events) -> {
            for (var event : events) {
                if (!event.hasDonated() || world.isResolved(PatronEntity.TYPE, id)) continue;
                var donation = event.getDonated().getId();
                assertThat(bank.executed()).as("the charges").contains(donation);
                if (states.containsKey(id) && !id.equals(OFFICE))
                    assertThat(bank.executed()).as("the fees").contains(FEE + donation);
            }
        });
    }

    private static void requireErased(Simulation.World world) {
        var states = world.states(PatronEntity.TYPE);
        world.events(PatronEntity.TYPE).forEach((id, events) -> {
            var present =
                    states.getOrDefault(id, PatronState.getDefaultInstance()).getName();
            for (var event : events) {
                var name = event.getJoined().getName();
                if (!name.isEmpty() && !name.equals(present) && world.stores(name))
                    throw new AssertionError("the store has the erased name " + name);
            }
        });
    }

    private final class Billing extends PatronConsumer {
        @Override
        protected void donated(Donated event, EventContext context) {
            bank.call(context.key(), event.getId());
            if (!context.id().equals(OFFICE))
                PatronClient.of(context.at(context.time().plusSeconds(90)))
                        .donate(OFFICE, donation(FEE + event.getId()));
        }

        /** The donations were charged before they were removed. */
        @Override
        protected void startedFromState(EventContext context) {}
    }

    /** Leaves the name in the result of a step, and in the outcome of a command without events. */
    private static final class Letters extends PatronConsumer {
        @Override
        protected void joined(Joined event, EventContext context) {
            if (event.getName().isEmpty()) return;
            context.once("letter", String.class, () -> "Dear " + event.getName());
            PatronClient.of(context).join(context.id(), Joined.getDefaultInstance());
        }

        @Override
        protected void startedFromState(EventContext context) {}
    }

    private static final class Directory extends PatronConsumer {
        private final Map<String, Row> rows = new ConcurrentHashMap<>();

        /** @param state null for a deleted patron */
        private record Row(long revision, @Nullable PatronState state) {}

        Map<String, PatronState> states() {
            var states = new HashMap<String, PatronState>();
            rows.forEach((id, row) -> Optional.ofNullable(row.state()).ifPresent(state -> states.put(id, state)));
            return states;
        }

        @Override
        protected void joined(Joined event, EventContext context) {
            change(context, state -> state.setName(event.getName()).build());
        }

        @Override
        protected void donated(Donated event, EventContext context) {
            change(
                    context,
                    state -> state.setDonations(state.getDonations() + 1).build());
        }

        @Override
        protected void left(Left event, EventContext context) {
            change(context, state -> state.clearName().build());
        }

        @Override
        protected void deleted(EventContext context) {
            change(context, state -> null);
        }

        @Override
        protected void startedFromState(EventContext context) {
            var given = context.state(PatronState.class);
            change(context, state -> given);
        }

        private void change(EventContext context, Function<PatronState.Builder, @Nullable PatronState> change) {
            var row = rows.getOrDefault(context.id(), new Row(0, PatronState.getDefaultInstance()));
            if (row.state() != null && row.revision() < context.revision())
                rows.put(context.id(), new Row(context.revision(), change.apply(row.state().toBuilder())));
        }
    }
}
