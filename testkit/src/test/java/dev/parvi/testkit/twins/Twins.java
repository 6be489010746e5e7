package dev.parvi.testkit.twins;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import dev.parvi.entity.EntityClient;
import dev.parvi.testkit.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** Simulations with generated alarms. The simulation itself checks that no alarm is early, repeated or left. */
public final class Twins {
    private Twins() {}

    public static Simulation seats() {
        return Simulation.of(new Seat())
                .clients(Twins::changeSeat)
                .invariant(world -> assertThat(world.states(Seat.TYPE).values()).noneMatch(SeatState::hasHold))
                .invariant(world -> world.events(Seat.TYPE).values().forEach(Twins::eachExpiryEndsItsOwnHold));
    }

    public static Simulation players() {
        return Simulation.of(new Player())
                .horizon(Duration.ofMinutes(10))
                .clients((client, random) -> {
                    var id = "p" + random.nextInt(2);
                    for (var n = random.nextInt(1, 6); n > 0; n--)
                        PlayerClient.of(client).move(id, Player.step(random.nextInt(100)));
                    if (random.nextInt(6) == 0) PlayerClient.of(client).quit(id, Empty.getDefaultInstance());
                })
                .invariant(
                        world -> assertThat(world.states(Player.TYPE).values()).noneMatch(PlayerState::hasIdleAt));
    }

    /** Alarms are new, earlier, later, in the past, cleared, deleted, and moved by themselves. */
    private static void changeSeat(EntityClient client, RandomGenerator random) {
        var seats = SeatClient.of(client);
        var id = "s" + random.nextInt(3);
        var seconds = List.of(-5, 0, 1, 3, 10, 30, 900).get(random.nextInt(7));
        switch (random.nextInt(12)) {
            case 0 -> seats.delete(id);
            case 1, 2 -> seats.confirm(id, Empty.getDefaultInstance());
            default ->
                seats.reserve(
                        id,
                        Terms.newBuilder()
                                .setSeconds(seconds)
                                .setReminders(random.nextInt(3))
                                .build());
        }
    }

    private static void eachExpiryEndsItsOwnHold(List<SeatEvent> events) {
        for (var n = 0; n < events.size(); n++)
            if (events.get(n).hasExpired()) {
                var before = events.get(n - 1);
                assertThat(events.get(n).getExpired())
                        .isEqualTo(before.hasHeld() ? before.getHeld() : before.getReminded());
            }
    }
}
