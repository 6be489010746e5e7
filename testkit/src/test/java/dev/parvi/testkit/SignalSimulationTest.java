package dev.parvi.testkit;

import static dev.parvi.testkit.errands.Errand.ON_CONFIRM;
import static dev.parvi.testkit.errands.Errand.ON_NUDGE;
import static dev.parvi.testkit.errands.Jar.note;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import dev.parvi.process.StepSpec;
import dev.parvi.protobuf.ProcessInfo.Status;
import dev.parvi.testkit.errands.Errand;
import dev.parvi.testkit.errands.ErrandClient;
import dev.parvi.testkit.errands.ErrandEntity;
import dev.parvi.testkit.errands.Jar;
import dev.parvi.testkit.errands.JarClient;
import dev.parvi.testkit.errands.JarEntity;
import dev.parvi.testkit.errands.Note;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends signals at any point of a run, under all faults, while a release changes the durations of the waits. */
@Tag("unit")
final class SignalSimulationTest {
    private static final int SEEDS = 30;
    private static final int STAGES = 3;
    private static final String MARKED = "marked ";
    private static final long OLD_SECONDS = 20;
    private static final long NEW_SECONDS = 7;

    private final SimulatedProvider provider = new SimulatedProvider();

    /** The texts of the acknowledged signals, by process. */
    private final Map<String, List<String>> acknowledged = new HashMap<>();

    private int rejected;
    private int reported;
    private int takenMarked;

    @Test
    void an_acknowledged_signal_is_taken_or_reported_and_a_changed_duration_holds_nothing() {
        Simulation.of(new Jar())
                .with(release(OLD_SECONDS))
                .nextRelease(release(NEW_SECONDS))
                .provider(provider)
                .stepTakes("long", ofSeconds(5))
                .setUp(client -> acknowledged.clear())
                .clients((client, random) -> {
                    var id = "e" + random.nextInt(3);
                    var errands = ErrandClient.of(client);
                    var isMarked = random.nextInt(4) > 0;
                    var signal = note((isMarked ? MARKED : "") + random.nextLong(), 0);
                    var cancels = random.nextInt(25) == 0;
                    var unused = errands.start(id, note("", 0))
                            .thenCompose(started -> isMarked ? errands.confirm(id, signal) : errands.nudge(id, signal))
                            .whenComplete((done, rejection) -> {
                                if (rejection != null) rejected++;
                                else
                                    acknowledged
                                            .computeIfAbsent(id, first -> new ArrayList<>())
                                            .add(signal.getText());
                                if (cancels) errands.cancel(id);
                            });
                })
                .invariant(this::check)
                .run(SEEDS);

        assertThat(List.of(rejected, reported, takenMarked))
                .as("rejected, reported and taken signals")
                .allMatch(count -> count > 0);
    }

    /** Each stage has a short step, a sleep, a wait beside a task, and a wait for that task. It adds the signal to the jar of the process. */
    private Errand release(long seconds) {
        return new Errand((request, process) -> {
            var jars = JarClient.blocking(process);
            var stage = process.id() + " " + request.getAmount();
            process.step(
                    "short",
                    stage,
                    key -> provider.call(
                            key,
                            stage
                                    + jars.get("shelf", Empty.getDefaultInstance())
                                            .getText()));
            if (request.getAmount() > 0) process.sleep(ofSeconds(seconds / 3));
            var task = process.startStep(
                    StepSpec.of("long", key -> {}).input(stage).undo(done -> {}));
            var until = process.until(process.now().plusSeconds(seconds));
            var first = request.getAmount() == 1
                    ? process.first(ON_CONFIRM, ON_NUDGE, until)
                    : process.first(ON_CONFIRM, until);
            if (first.value() instanceof Note signal) jars.add(process.id(), signal);
            task.join();
            return request.getAmount() + 1 == STAGES
                    ? request
                    : process.continueWith(note("", request.getAmount() + 1));
        });
    }

    private void check(Simulation.World world) {
        world.states(ErrandEntity.TYPE).forEach((id, state) -> {
            assertThat(state.getStatus()).as(id + " has ended").isNotEqualTo(Status.RUNNING);
            assertThat(world.isResolved(ErrandEntity.TYPE, id))
                    .as(id + " has needed an operator")
                    .isFalse();
            var events = world.events(ErrandEntity.TYPE).get(id);
            assertThat(events)
                    .as("the kept signals of " + id)
                    .noneMatch(event -> event.getSignalled().getName().equals("Confirm"));
            var taken = world.events(JarEntity.TYPE).getOrDefault(id, List.of()).stream()
                    .map(event -> event.getAdded().getText())
                    .toList();
            var reports = state.getUnsettledList().stream()
                    .filter(effect -> effect.getWhat().startsWith("the signal"))
                    .count();
            // A restore may have lost a signal, whose repetition has then been rejected.
            var untaken = acknowledged.getOrDefault(id, List.of()).stream()
                    .filter(text -> !taken.contains(text) && world.stores(text))
                    .toList();
            assertThat((long) untaken.size())
                    .as("the signals of %s that are neither taken nor reported: %s", id, untaken)
                    .isLessThanOrEqualTo(reports);
            reported += (int) reports;
            takenMarked +=
                    (int) taken.stream().filter(text -> text.startsWith(MARKED)).count();
        });
    }
}
