package dev.parvi.scenarios;

import static dev.parvi.scenarios.NodeApi.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.ReadEffect;
import dev.parvi.entity.Retry;
import dev.parvi.entity.StepFailed;
import dev.parvi.entity.Times;
import dev.parvi.process.ProcessContext;
import dev.parvi.protobuf.Condition;
import dev.parvi.runtime.ask.CheckCommand;
import dev.parvi.runtime.ask.ConsumersCommand;
import dev.parvi.runtime.ask.ExplainCommand;
import dev.parvi.runtime.ask.ProcessesCommand;
import dev.parvi.samples.reminders.CancelRequest;
import dev.parvi.samples.reminders.Cancelled;
import dev.parvi.samples.reminders.GetRequest;
import dev.parvi.samples.reminders.Planned;
import dev.parvi.samples.reminders.Rang;
import dev.parvi.samples.reminders.ReminderEntity;
import dev.parvi.samples.reminders.ReminderState;
import dev.parvi.samples.reminders.RingRequest;
import dev.parvi.samples.reminders.Rings;
import dev.parvi.samples.reminders.SetRequest;
import dev.parvi.samples.wires.WireProcess;
import dev.parvi.samples.wires.WireRequest;
import dev.parvi.samples.wires.WireResult;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.harness.ConditionJudge;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Work that fails on one of two nodes is a condition on both, until it is repaired. */
@NullMarked
final class ConditionsIT {
    private static final String TRANSFERS = "transfer-steps";

    /** The ids of the wires whose provider or code works again. */
    private static final Set<String> REPAIRED = ConcurrentHashMap.newKeySet();

    @TempDir
    static Path data;

    @SuppressWarnings("NullAway.Init")
    private static TestCluster cluster;

    /** The sender of a wire chooses its fault. */
    private static final class FaultyWire extends WireProcess {
        @Override
        protected WireResult run(WireRequest request, ProcessContext process) {
            var id = process.id();
            switch (request.getFrom()) {
                case "outage" -> process.step("charge", _ -> callProvider(id));
                case "long-pause" ->
                    process.step(
                            "charge",
                            id,
                            Retry.forever().pausing(Retry.PAUSE_MAX, Retry.PAUSE_MAX),
                            _ -> callProvider(id),
                            _ -> {});
                case "bug" -> {
                    if (!REPAIRED.contains(id)) throw new IllegalStateException("a bug");
                }
                default -> {
                    try {
                        process.step("charge", id, Retry.times(1), _ -> callProvider(id));
                    } catch (StepFailed _) {
                        // The charge may stand, so it stays unsettled.
                    }
                }
            }
            return WireResult.getDefaultInstance();
        }

        private static void callProvider(String id) throws IOException {
            if (!REPAIRED.contains(id)) throw new IOException("the provider answered 503");
        }
    }

    /** Is due at once, and cannot ring until it is repaired. */
    private static final class FaultyReminder extends ReminderEntity {
        @Override
        protected Effect<Rings> set(ReminderState state, SetRequest command, CommandContext context) {
            return persist(planned("", Times.timestamp(context.time()))).thenReply(ReminderState::getRings);
        }

        @Override
        protected Effect<Rings> ring(ReminderState state, RingRequest command, CommandContext context) {
            if (!REPAIRED.contains(context.entityId())) throw new IllegalStateException("a bug");
            return reply(state.getRings());
        }

        @Override
        protected Effect<Rings> cancel(ReminderState state, CancelRequest command, CommandContext context) {
            return reply(state.getRings());
        }

        @Override
        protected ReadEffect<Rings> get(ReminderState state, GetRequest query, CommandContext context) {
            return reply(state.getRings());
        }

        @Override
        protected ReminderState planned(ReminderState state, Planned event) {
            return state;
        }

        @Override
        protected ReminderState cancelled(ReminderState state, Cancelled event) {
            return state;
        }

        @Override
        protected ReminderState rang(ReminderState state, Rang event) {
            return state;
        }
    }

    @BeforeAll
    static void start() {
        cluster = TestCluster.startInOneJvm(data, 2, List.of(), List.of(new FaultyWire(), new FaultyReminder()));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void steps_that_keep_failing_are_named_with_their_error_until_they_succeed_or_are_cancelled() throws IOException {
        for (var n = 0; n < 5; n++) run("o" + n, "outage");

        requireOnEachNode(
                "failing-steps",
                "wire",
                "the step \"charge\" has failed",
                "the provider answered 503",
                "There are 5 cases in all.");
        assertThat(parvi(3, new CheckCommand()))
                .contains("failing-steps: In wire/o")
                .doesNotContain("No problems found");
        assertThat(parvi(0, new ExplainCommand(), "wire/o4")).contains("failing-steps: In wire/o4");
        eventually().until(() -> get("/metrics").contains("name=\"failing-steps\""));

        // The next attempt of this step is five minutes away, and the restart empties the memory of both nodes.
        run("slow", "long-pause");
        eventually().until(() -> parvi(0, new ExplainCommand(), "wire/slow").contains("failing-steps"));
        for (var name : List.of("A", "B")) {
            cluster.apply(Fault.terminate(name));
            cluster.apply(Fault.restart(name));
        }
        requireOnEachNode("failing-steps", "wire", "There are 6 cases in all.");
        assertThat(parvi(0, new ExplainCommand(), "wire/slow")).contains("has failed in attempt 1");
        parvi(0, new ProcessesCommand(), "wire/slow", "--cancel");

        REPAIRED.addAll(List.of("o0", "o1", "o2", "o3"));
        parvi(0, new ProcessesCommand(), "wire/o4", "--cancel");
        // The cancelled charge may have reached the provider.
        requireOnEachNode("unsettled-effects", "wire", "wire/o4");
        parvi(0, new ProcessesCommand(), "wire/o4", "--settle");
        ConditionJudge.requireNoProblem(cluster.nodes());
        eventually()
                .until(() -> get("/metrics")
                        .lines()
                        .noneMatch(line -> line.contains("failing-steps") && !line.matches(".* 0(\\.0)?")));
    }

    @Test
    void a_held_process_is_named_until_its_retry_succeeds() throws IOException {
        run("b", "bug");

        requireOnEachNode("held-processes", "wire", "wire/b is held", "a bug");
        assertThat(get("/explain/wire/b")).containsOnlyOnce("\"code\":\"held-processes\"");
        assertThat(get("/explain/account/unrelated"))
                .contains("\"name\":\"held-processes\"")
                .doesNotContain("\"code\":\"held-processes\"");

        REPAIRED.add("b");
        TestNode.send("POST", cluster.node("B").managementUrl() + "/retry/wire/b", "");
        ConditionJudge.requireNoProblem(cluster.nodes());
    }

    @Test
    void an_unsettled_effect_is_a_problem_until_an_operator_marks_it_and_its_step_stays_in_view() throws IOException {
        run("u", "lost");
        requireOnEachNode("unsettled-effects", "wire", "wire/u");
        assertThat(TestNode.send("POST", cluster.node("B").managementUrl() + "/settle/wire/u?count=2", "")
                        .body())
                .contains("now has 1 unsettled effects");

        assertThat(parvi(0, new ProcessesCommand(), "wire/u", "--settle"))
                .contains("marked as settled: the step \"charge\" with the key");

        var revision = NodeApi.revision(TestNode.send("GET", cluster.url() + "/wire/u", ""));
        parvi(0, new ProcessesCommand(), "wire/u", "--settle");
        var again = TestNode.send("GET", cluster.url() + "/wire/u", "");
        assertThat(NodeApi.revision(again)).isEqualTo(revision);
        assertThat(again.body()).contains("\"unsettled\":[]", "\"unsettledTotal\":0", "COMPLETED");
        ConditionJudge.requireNoProblem(cluster.nodes());
        requireOnEachNode("step-given-up", "wire-process", "In wire/u, the step \"charge\" has given up.");
        assertThat(parvi(0, new ExplainCommand(), "wire/u"))
                .contains("step-given-up", "the provider answered 503")
                .doesNotContain("unsettled-effects");
    }

    @Test
    void a_skipped_event_and_a_rejected_command_leave_a_trace() throws IOException {
        var api = NodeApi.of(cluster.node("A"));
        api.deposit("from-t", 5);
        api.deposit("to-t", Long.MAX_VALUE);
        api.startTransfer("t", 5);
        requireOnEachNode("consumer-failed", TRANSFERS, "event 2 of transfer/t", "the balance would be too large");

        parvi(0, new ConsumersCommand(), TRANSFERS, "--skip", "transfer/t");

        ConditionJudge.requireNoProblem(cluster.nodes());
        requireOnEachNode("event-skipped", TRANSFERS, "Event 2 of transfer/t was skipped.");
        requireOnEachNode("command-rejected", TRANSFERS, "account/to-t has rejected Deposit for transfer/t");
        assertThat(parvi(0, new ExplainCommand(), "transfer/t", "--timeline"))
                .containsPattern("skipped by an operator, after: .*the balance would be too large");
        assertThat(parvi(0, new ExplainCommand(), "transfer/t"))
                .contains("event-skipped: Its event 2", "command-rejected: For its event 2, account/to-t");
    }

    @Test
    void a_scheduled_command_whose_receiver_throws_is_named_until_it_has_an_outcome() throws IOException {
        TestNode.send("POST", cluster.url() + "/reminder/r/set", "{\"seconds\": 1}", "Request-Timeout", "60");

        requireOnEachNode("command-late", "reminder-steps", "reminder/r keeps failing");

        REPAIRED.add("r");
        ConditionJudge.requireNoProblem(cluster.nodes());
    }

    private static void run(String id, String fault) throws IOException {
        var request = "{\"from\": \"" + fault + "\", \"to\": \"bob\", \"amount\": 1}";
        var answer = TestNode.send(
                "POST",
                cluster.url() + "/wire/" + id + "/run",
                request,
                "Prefer",
                "respond-async",
                "Request-Timeout",
                "60");
        assertThat(answer.statusCode()).as(answer.body()).isIn(200, 202);
    }

    private static void requireOnEachNode(String name, String subject, String... texts) {
        for (var node : cluster.nodes())
            eventually()
                    .untilAsserted(
                            () -> assertThat(ConditionJudge.conditionsOf(node).getConditionsList())
                                    .filteredOn(each -> each.getName().equals(name)
                                            && each.getSubject().equals(subject))
                                    .singleElement()
                                    .extracting(Condition::getWhat)
                                    .asString()
                                    .contains(texts));
    }

    private static String get(String path) throws IOException {
        return TestNode.send("GET", cluster.node("B").managementUrl() + path, "")
                .body();
    }

    private static String parvi(int exitCode, Object command, String... words) {
        var arguments = Stream.concat(
                        Stream.of(words),
                        Stream.of("--node=" + cluster.node("B").managementUrl()))
                .toArray(String[]::new);
        var out = new StringWriter();
        assertThat(new CommandLine(command).setOut(new PrintWriter(out)).execute(arguments))
                .as("%s", out)
                .isEqualTo(exitCode);
        return out.toString();
    }
}
