package dev.parvi.testkit.simulation;

import static dev.parvi.testkit.errands.Jar.note;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.process.journal.Calls;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.ProcessInfo.Status;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.testkit.errands.Errand;
import dev.parvi.testkit.errands.ErrandClient;
import dev.parvi.testkit.simulation.application.Application;
import dev.parvi.testkit.simulation.application.Surroundings;
import dev.parvi.testkit.simulation.loop.ConsumerThreads;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lets the commit of a failed owner land after the next owner has loaded the process. No client repeats its command. */
@Tag("unit")
final class LateCommitTest {
    private static final String PROCESS = "errand/e";

    private final Errand errand = new Errand(
            (request, process) -> Errand.nudge(process, Duration.ofDays(1)).orElseThrow());
    private final List<DeliveryStore> connections = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void a_process_goes_on_after_an_append_has_landed_behind_its_owner(long seed) {
        var surroundings = new Surroundings();
        surroundings.decorateStores(
                store -> {
                    connections.add(store);
                    return store;
                },
                store -> store);
        var application = new Application(
                Map.of("errand", errand.entity()),
                List.of(errand),
                List.of(),
                client -> ErrandClient.of(client).start("e", note("", 0)),
                (client, random) -> {},
                result -> assertThat(((ProcessState) replay(Objects.requireNonNull(
                                                result.events().get(PROCESS)))
                                        .state())
                                .getStatus())
                        .isEqualTo(Status.COMPLETED),
                Duration.ofMinutes(1),
                surroundings);
        var trace = new ArrayList<String>();
        var run = new Run(application, new EventLoop(seed, trace), new ConsumerThreads(true));

        var violation = run.execute(() -> run.loop().after(run.network().awaited(20_000), () -> storeSignal(run)));

        assertThat(violation).isNull();
        assertThat(trace).as("the append that makes the owner load again").anyMatch(line -> line.contains(".Report"));
    }

    private void storeSignal(Run run) {
        var stored = run.cluster().disk().remaining(PROCESS).stream()
                .map(Logs.Entry::event)
                .toList();
        var signal = Calls.own(errand.type(), "e", "Nudge", note("late", 1));
        var decision = (CommandPipeline.Decision.Append) replay(stored)
                .decide(
                        signal.withDeadline(Instant.MAX),
                        Instant.ofEpochMilli(run.loop().millis()));
        var unused = connections
                .get(0)
                .append(PROCESS, stored.size(), decision.events())
                .thenRun(run.cluster()::alertAll);
    }

    private CommandPipeline<?, ?> replay(List<EventRecord> events) {
        var pipeline = CommandPipeline.of(errand.entity(), "e", CommandPipeline.Limits.NO_OUTCOMES);
        for (var event : events) pipeline.replay(event, pipeline.revision() + 1);
        return pipeline;
    }
}
