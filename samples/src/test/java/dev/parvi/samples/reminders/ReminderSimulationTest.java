package dev.parvi.samples.reminders;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.EntityClient;
import dev.parvi.testkit.Simulation;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
final class ReminderSimulationTest {
    @Test
    void each_reminder_that_is_not_cancelled_rings_and_none_rings_twice() {
        Simulation.of(new Reminder())
                .with(new ReminderSteps())
                .clients(ReminderSimulationTest::setOrCancel)
                .invariant(world ->
                        assertThat(world.states(Reminder.TYPE).values()).noneMatch(ReminderState::hasTime))
                .invariant(world -> world.events(Reminder.TYPE).values().forEach(ReminderSimulationTest::ringsOnce))
                .run(500);
    }

    private static void setOrCancel(EntityClient client, RandomGenerator random) {
        var reminders = ReminderClient.of(client);
        var id = "r" + random.nextInt(2);
        var set = SetRequest.newBuilder().setText("call " + random.nextLong()).setSeconds(random.nextInt(1, 10));
        if (random.nextInt(3) == 0) reminders.cancel(id, CancelRequest.getDefaultInstance());
        else reminders.set(id, set.build());
    }

    private static void ringsOnce(List<ReminderEvent> events) {
        assertThat(events.stream().filter(ReminderEvent::hasRang)).doesNotHaveDuplicates();
    }
}
