package dev.parvi.testkit.purses;

import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.keys.WebhookKeys;
import dev.parvi.testkit.Simulation;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/** The consumers, the clients and the invariant of the purses. */
public final class Purses {
    public static final Nothing NOTHING = Nothing.getDefaultInstance();
    private static final String BANK = "bank";

    private Purses() {}

    public static Simulation simulation() {
        return Simulation.of(new Purse(), new Remittance())
                .with(new Remitting(false), new Fees())
                .nextRelease(new Remitting(true), new Fees())
                .setUp(client -> PurseClient.of(client).book("a", booking("start", 20)))
                .clients(Purses::act)
                .invariant(Purses::check);
    }

    /** Its clients, a receiver of webhooks and a consumer send the same few keys without a time, long after their outcomes are removed. */
    public static Simulation withUntimedKeys() {
        return repeatingKeys().invariant(Purses::requireOnce);
    }

    /** Has no invariant, so that only the checks of the simulation judge it. */
    public static Simulation repeatingKeys() {
        return Simulation.of(new Purse()).with(new Welcoming()).clients(Purses::repeat);
    }

    private static void repeat(EntityClient client, RandomGenerator random) {
        var purses = PurseClient.of(command -> client.ask(WebhookKeys.withOrigin(command)));
        var number = random.nextInt(3);
        var key = random.nextBoolean() ? "key-" + number : "parvi-webhook-0-" + "0".repeat(32) + "-" + number;
        switch (random.nextInt(8)) {
            case 0 -> purses.scrub("a", NOTHING);
            case 1, 2 -> purses.book("a", booking("deposit " + random.nextLong(), 10));
            case 3 ->
                purses.as(key.startsWith("key-") ? "" : "renamed").withKey(key).book("a", booking(key, 1));
            default -> purses.withKey(key).book("a", booking(key, 1));
        }
    }

    private static void act(EntityClient client, RandomGenerator random) {
        var purses = PurseClient.of(client);
        var purse = random.nextBoolean() ? "a" : "b";
        var reason = "deposit " + random.nextLong();
        var order = Remitted.newBuilder()
                .setFrom(purse)
                .setTo(random.nextBoolean() ? "a" : "b")
                .setAmount(random.nextInt(4, 13))
                .setSeconds(random.nextInt(6))
                .build();
        switch (random.nextInt(8)) {
            case 0, 1, 2, 3 -> RemittanceClient.of(client).remit("r" + random.nextInt(20), order);
            case 4, 5 -> purses.book(purse, booking(reason, 10));
            case 6 -> purses.book(purse, booking(reason, 10)).thenRun(() -> purses.scrub(purse, NOTHING));
            default -> purses.scrub(purse, NOTHING);
        }
    }

    /** Nothing is booked twice. Returns the reasons of all bookings. */
    private static Set<String> requireOnce(Simulation.World world) {
        var reasons = new HashSet<String>();
        world.events(PurseEntity.TYPE).forEach((purse, events) -> {
            for (var event : events)
                if (event.hasBooked() && !reasons.add(event.getBooked().getReason()))
                    throw new AssertionError(event.getBooked().getReason() + " is booked twice");
        });
        return reasons;
    }

    /** Every process has ended: what was taken is paid and has its fee, and each bonus is paid. */
    private static void check(Simulation.World world) {
        var reasons = requireOnce(world);
        for (var id : world.events(RemittanceEntity.TYPE).keySet()) {
            if (world.isResolved(RemittanceEntity.TYPE, id)) continue;
            var isTaken = reasons.contains("take " + id);
            if (isTaken != reasons.contains("pay " + id)
                    || isTaken != reasons.contains("fee of take " + id)
                    || !reasons.contains("bonus " + id))
                throw new AssertionError("the remittance " + id + " has not ended: " + new TreeSet<>(reasons));
        }
    }

    public static Booking booking(String reason, long amount) {
        return Booking.newBuilder().setReason(reason).setAmount(amount).build();
    }

    /** Its next release sends one more command. */
    static final class Remitting extends RemittanceConsumer {
        private final boolean isNext;

        Remitting(boolean isNext) {
            this.isNext = isNext;
        }

        @Override
        protected void remitted(Remitted event, EventContext context) {
            var purses = PurseClient.of(context);
            var take = booking("take " + context.id(), -event.getAmount());
            PurseClient.of(context.at(context.time().plusSeconds(event.getSeconds())))
                    .book(event.getTo(), booking("bonus " + context.id(), 1));
            context.await(purses.get(event.getTo(), NOTHING)
                    .thenCompose(before -> purses.book(event.getFrom(), take))
                    .handle((after, rejection) ->
                            after != null && after.getLastReason().equals(take.getReason()))
                    .thenAccept(isTaken -> {
                        if (isTaken) purses.book(event.getTo(), booking("pay " + context.id(), event.getAmount()));
                        if (isTaken && isNext) purses.book(BANK, booking("note " + context.id(), 0));
                    }));
        }
    }

    /** All deposits share one command, by its key. */
    static final class Welcoming extends PurseConsumer {
        @Override
        protected void booked(Booked event, EventContext context) {
            if (event.getAmount() == 10)
                PurseClient.of(context).withKey("welcome").book(BANK, booking("welcome", 1));
        }
    }

    /** Its source removes events too. */
    static final class Fees extends PurseConsumer {
        @Override
        protected void booked(Booked event, EventContext context) {
            if (event.getAmount() < 0) PurseClient.of(context).book(BANK, booking("fee of " + event.getReason(), 1));
        }
    }
}
