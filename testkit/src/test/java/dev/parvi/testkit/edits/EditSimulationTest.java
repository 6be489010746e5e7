package dev.parvi.testkit.edits;

import static dev.parvi.testkit.errands.Jar.note;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.results.ResultValues;
import dev.parvi.process.journal.Calls;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessCall.Kind;
import dev.parvi.protobuf.ProcessInfo.Status;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.testkit.Simulation;
import dev.parvi.testkit.errands.ErrandClient;
import dev.parvi.testkit.errands.ErrandEntity;
import dev.parvi.testkit.errands.Jar;
import dev.parvi.testkit.errands.JarEntity;
import dev.parvi.testkit.errands.Note;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs generated processes while their code changes, and shows that the oracle finds broken engines. A process must follow the old or the new code
 * exactly, or be held after a warning of {@code parvi verify}. An edit under {@code isAfter} must hold none.
 */
@Tag("unit")
public final class EditSimulationTest {
    /** Enough to find each of the broken variants below. */
    private static final int SEEDS = 1_500;

    private static final int CLUSTER_SEEDS = 30;

    @Test
    void an_edited_process_is_right_or_held_as_predicted_and_can_be_ended() {
        seeds(SEEDS).forEach(EditSimulationTest::runSeed);
    }

    @Test
    void an_edited_process_is_right_in_a_cluster() {
        seeds(CLUSTER_SEEDS).forEach(EditSimulationTest::runInCluster);
    }

    @Test
    void a_wait_without_its_duration_is_found() {
        assertFound("wait", withCalls(call -> {
            if (Calls.isTimed(call.build())) call.clearDigest();
        }));
    }

    @Test
    void a_cancellation_without_its_time_is_found() {
        assertFound("stale", withState(state -> {
            for (var call : state.getCallsBuilderList()) if (call.getCancelled()) call.clearTimeMillis();
            if (state.hasFailure()) state.getFailureBuilder().clearTimeMillis();
        }));
    }

    @Test
    void a_journal_that_does_not_count_compensations_is_found() {
        assertFound("skipped", withCalls(call -> call.clearCompensations().clearRegistered()));
    }

    @Test
    void a_message_without_its_types_is_found() {
        assertFound("misread", withCalls(ProcessCall.Builder::clearShape));
    }

    @Test
    void a_step_that_a_replay_need_not_meet_is_found() {
        assertFound("effects", withCalls(call -> {
            if (call.getKind() == Kind.STEP) call.setOptional(true);
        }));
    }

    @Test
    void an_undo_that_takes_an_unknown_outcome_for_a_success_is_found() {
        assertFound("misread: the undo", withCalls(call -> {
            if (call.getKind() == Kind.STEP && call.getCancelled()) call.setValue(ResultValues.encodeResult(null));
        }));
    }

    @Test
    void a_name_that_does_not_follow_from_the_request_is_found() {
        assertFound("random", withState(ProcessState.Builder::clearName));
        assertFound("key", withState(ProcessState.Builder::clearName));
        assertFound("key", withState(state -> state.setName(state.getStartedAt().toByteString())));
    }

    @Test
    void a_fold_that_loses_its_values_is_found() {
        assertFound("misread", withCalls(call -> {
            if (call.getKind() == Kind.FAN_OUT && call.hasValue()) call.setValue(ResultValues.encodeResult(0L));
        }));
    }

    @Test
    void a_failure_of_parvi_that_arrives_as_a_rejection_is_found() {
        assertFound("effects", seed -> new Rollout(seed) {
            @Override
            CommandOutcome transmit(EntityCommand command) {
                var outcome = super.transmit(command);
                return outcome instanceof Rejection failure && failure.code() == Rejection.Code.ENTITY_FAILED
                        ? Rejection.of(Rejection.Code.RESOURCE_EXHAUSTED, "a limit")
                        : outcome;
            }
        });
    }

    @Test
    void an_engine_that_ignores_the_operator_is_found() {
        assertFound("endless", withState(ProcessState.Builder::clearInterventions));
    }

    public static void runSeed(long seed) {
        assertThat(new Rollout(seed).run()).as("seed " + seed).isEmpty();
    }

    /** The operator of a cluster forces what differs, but corrects no mistakes. Its clients have only one type of signal. */
    static void runInCluster(long seed) {
        var chance = new SplittableRandom(seed);
        var program = Stream.generate(() -> Program.from(chance))
                .filter(each -> !each.has(Statement.Kind::isMistake) && each.edit() != Program.Edit.RETYPE_SIGNAL)
                .findFirst()
                .orElseThrow();
        var oracle = new Oracle(program, () -> chance.nextInt(20) == 0, false);
        var request = note("ann", 0);
        Simulation.of(new Jar())
                .with(Interpreter.release(program, false, oracle))
                .nextRelease(Interpreter.release(program, true, oracle))
                .setUp(Interpreter::fillShelf)
                .clients((client, random) -> {
                    var errands = ErrandClient.of(client);
                    var id = random.nextBoolean() ? "tür" : "tör";
                    var cancels = random.nextInt(5) == 0;
                    errands.start(id, request).thenRun(() -> {
                        if (cancels) errands.cancel(id);
                        else errands.nudge(id, (Note) Interpreter.signal("signal", false));
                    });
                })
                .invariant(world -> {
                    world.events(JarEntity.TYPE)
                            .values()
                            .forEach(events -> events.forEach(event -> oracle.onAdded(event.getAdded())));
                    world.states(ErrandEntity.TYPE).forEach((id, state) -> {
                        if (state.getStatus() == Status.RUNNING) oracle.report("endless: " + id);
                        else if (!world.isResolved(ErrandEntity.TYPE, id))
                            oracle.onEnded(Oracle.nameOf(id, request), state.getStatus());
                    });
                    assertThat(oracle.violations()).as(program.toString()).isEmpty();
                })
                .repeat(seed);
    }

    private static LongStream seeds(int count) {
        var ends = System.getProperty(Simulation.SEEDS, "1.." + count).split("\\.\\.", -1);
        return LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(ends[1]));
    }

    private static LongFunction<Rollout> withCalls(Consumer<ProcessCall.Builder> change) {
        return withState(state -> state.getCallsBuilderList().forEach(change));
    }

    private static LongFunction<Rollout> withState(Consumer<ProcessState.Builder> change) {
        return seed -> new Rollout(seed) {
            @Override
            ProcessState shown(ProcessState stored) {
                var state = stored.toBuilder();
                change.accept(state);
                return state.build();
            }
        };
    }

    private static void assertFound(String violation, LongFunction<Rollout> broken) {
        var found = LongStream.rangeClosed(1, SEEDS)
                .filter(seed -> broken.apply(seed).run().lines().anyMatch(line -> line.startsWith(violation)))
                .findFirst();
        assertThat(found).as("a seed with the violation \"" + violation + "\"").isPresent();
    }
}
