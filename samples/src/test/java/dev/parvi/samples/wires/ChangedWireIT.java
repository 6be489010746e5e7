package dev.parvi.samples.wires;

import static dev.parvi.samples.wires.WireTest.wire;
import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.parvi.client.ParviClient;
import dev.parvi.core.inspection.OpenWork;
import dev.parvi.core.inspection.Verification.Finding;
import dev.parvi.core.inspection.WaitingProcesses;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.memory.InMemoryStore;
import dev.parvi.core.process.ProcessTimeline;
import dev.parvi.core.process.StoredCalls;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.Retry;
import dev.parvi.entity.RetryAfter;
import dev.parvi.entity.StepFailed;
import dev.parvi.persistence.EventStore;
import dev.parvi.process.ProcessContext;
import dev.parvi.process.journal.ProcessEvents;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessLine;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.runtime.ask.ConsumersCommand;
import dev.parvi.runtime.ask.ExplainCommand;
import dev.parvi.runtime.ask.ProcessesCommand;
import dev.parvi.runtime.history.ClientWithLists;
import dev.parvi.samples.bank.Account;
import dev.parvi.samples.bank.AccountClient;
import dev.parvi.samples.bank.AccountConsumer;
import dev.parvi.samples.bank.AccountHttpClient;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.samples.bank.Deposited;
import dev.parvi.samples.bank.GetRequest;
import dev.parvi.samples.bank.WithdrawRequest;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Changes the code of processes and consumers that are under way on a real node, and acts as its operator. */
@Timeout(TEST_SECONDS_MAX)
final class ChangedWireIT {
    private static final Release IN_USE = new Release();
    private static final Bonuses BONUSES = new Bonuses();
    private static final String INVENTED =
            "the result of the step \"quote\" was stored without Counted.quantity, so the code reads 0; declare it as Integer, and handle null.";

    @TempDir
    static Path data;

    private static TestCluster cluster;
    private static ParviClient parvi;

    /** Has a function for each id. */
    private static final class Release extends WireProcess {
        final Map<String, Consumer<ProcessContext>> functions = new ConcurrentHashMap<>();

        @Override
        protected WireResult run(WireRequest request, ProcessContext process) {
            functions.getOrDefault(process.id(), any -> {}).accept(process);
            return WireResult.getDefaultInstance();
        }

        static void awaitApproval(ProcessContext process) {
            awaitApprove(process, Duration.ofDays(1));
        }
    }

    private static final class Bonuses extends AccountConsumer {
        volatile Consumer<EventContext> reaction = context -> {};

        @Override
        protected void deposited(Deposited event, EventContext context) {
            if (context.id().startsWith("saver")) reaction.accept(context);
        }
    }

    private record Quote(long cents) {}

    private record Counted(long cents, int quantity) {}

    private record Boxed(long cents, Integer quantity) {}

    @BeforeAll
    static void start() {
        cluster = TestCluster.startInOneJvm(data, 1, List.of("--store=" + store()), List.of(IN_USE, BONUSES));
        parvi = ParviClient.connect(URI.create(cluster.url()));
    }

    @AfterAll
    static void stop() {
        parvi.close();
        cluster.close();
    }

    @Test
    void a_bug_holds_processes_until_the_code_is_corrected_or_they_are_cancelled() throws IOException {
        for (var id : List.of("corrected", "given-up"))
            begin(id, process -> {
                pay(process, id);
                process.onFailure(() -> pay(process, id + "-refund"));
                throw new IllegalStateException("a bug");
            });
        await().atMost(WAIT_MAX)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(run(new ProcessesCommand(), "wire", "--held"))
                        .contains("wire/corrected", "wire/given-up", "a bug"));
        assertThat(TestNode.send("POST", management() + "/consumers/skip/wire-process/wire/corrected?revision=1", "")
                        .body())
                .contains("would never end");

        run(new ProcessesCommand(), "wire/given-up", "--cancel");
        assertThat(end("given-up")).isEqualTo(ProcessInfo.Status.CANCELLED);
        IN_USE.functions.put("corrected", process -> pay(process, "corrected"));
        run(new ConsumersCommand(), "wire-process", "--retry", "all");
        assertThat(end("corrected")).isEqualTo(ProcessInfo.Status.COMPLETED);

        assertThat(Stream.of("corrected", "corrected-refund", "given-up", "given-up-refund")
                        .map(ChangedWireIT::balance))
                .containsExactly(1L, 0L, 1L, 1L);
        assertThat(run(new ProcessesCommand(), "wire/given-up"))
                .containsSubsequence(
                        "the start",
                        "Deposit of account/given-up",
                        "to compensate, the call Deposit",
                        "was cancelled at");
    }

    @Test
    void a_rehearsal_names_what_a_release_would_hold_and_an_operator_forces_it() {
        begin("waiting", process -> {
            pay(process, "first");
            Release.awaitApproval(process);
        });
        var wire = WireHttpClient.of(parvi, "waiting");
        wire.get().until(ProcessInfo::hasWaitsUntil).within(WAIT_MAX).send();
        var next = new Release();
        next.functions.put("waiting", process -> {
            pay(process, "first");
            if (process.isAfter("second")) pay(process, "second");
            Release.awaitApproval(process);
        });
        assertThat(rehearse(next, "waiting")).isEmpty();

        next.functions.put("waiting", process -> {
            pay(process, "second");
            Release.awaitApproval(process);
            pay(process, "third");
        });
        assertThat(rehearse(next, "waiting"))
                .singleElement()
                .asString()
                .contains("Deposit of account/second instead of the call Deposit of account/first");
        assertThat(balance("second")).isZero();

        IN_USE.functions.putAll(next.functions);
        wire.approve(Approval.getDefaultInstance()).send();
        await().atMost(WAIT_MAX)
                .untilAsserted(() ->
                        assertThat(run(new ConsumersCommand(), "wire-process")).contains("wire/waiting", "differs"));
        run(new ConsumersCommand(), "wire-process", "--force", "all");
        assertThat(end("waiting")).isEqualTo(ProcessInfo.Status.COMPLETED);
        assertThat(Stream.of("first", "second", "third").map(ChangedWireIT::balance))
                .containsOnly(1L);
    }

    @Test
    void the_check_at_a_start_names_changed_durations_and_runs_no_compensation() {
        var compensations = new AtomicInteger();
        LongFunction<Consumer<ProcessContext>> sleeping = days -> process -> {
            process.onFailure(compensations::incrementAndGet);
            process.sleep(Duration.ofDays(days));
        };
        var next = new Release();
        for (var id : List.of("longer", "added")) {
            begin(id, sleeping.apply(5));
            WireHttpClient.of(parvi, id)
                    .get()
                    .until(ProcessInfo::hasWaitsUntil)
                    .within(WAIT_MAX)
                    .send();
        }
        next.functions.putAll(IN_USE.functions);
        next.functions.put("longer", sleeping.apply(7));
        next.functions.put("added", process -> {
            process.onFailure(compensations::incrementAndGet);
            process.sleep(Duration.ofDays(1));
            process.sleep(Duration.ofDays(5));
        });

        try (var store = openStore()) {
            var lists = ClientWithLists.forConsumers(command -> fail("the check only reads the store"), store);
            var waiting = WaitingProcesses.replay(new StoreAdapter(store), lists, next);
            assertThat(waiting.holds())
                    .anyMatch(line -> line.contains("wire/added, will be held") && line.contains("1d instead of 5d"))
                    .noneMatch(line -> line.contains("wire/longer"));
            assertThat(waiting.advice())
                    .anyMatch(line -> line.contains("wire/longer") && line.contains("7d instead of 5d"));
        }
        assertThat(compensations).hasValue(0);
        for (var id : List.of("longer", "added")) {
            run(new ProcessesCommand(), "wire/" + id, "--cancel");
            assertThat(end(id)).isEqualTo(ProcessInfo.Status.CANCELLED);
        }
    }

    @Test
    void an_operator_sees_the_signals_that_no_wait_has_taken() {
        begin("ignoring", process -> process.sleep(Duration.ofDays(1)));
        for (var n = 0; n < 2; n++)
            WireHttpClient.of(parvi, "ignoring")
                    .approve(Approval.getDefaultInstance())
                    .send();
        run(new ProcessesCommand(), "wire/ignoring", "--cancel");
        assertThat(end("ignoring")).isEqualTo(ProcessInfo.Status.CANCELLED);

        assertThat(run(new ProcessesCommand(), "wire/ignoring").lines())
                .filteredOn(line -> line.endsWith("the content of the signal Approve: {}"))
                .hasSize(2);
        assertThat(run(new ProcessesCommand(), "--status", "unsettled")).contains("wire/ignoring");
    }

    @Test
    void a_force_lets_one_pass_of_a_repeated_step_run() throws IOException {
        var keys = ConcurrentHashMap.<String>newKeySet();
        begin("repeated", process -> {
            for (var pass = 0; pass < 3; pass++) {
                Release.awaitApproval(process);
                process.step("charge", key -> keys.add(key));
            }
        });
        for (var pass = 0; pass < 3; pass++)
            WireHttpClient.of(parvi, "repeated")
                    .approve(Approval.getDefaultInstance())
                    .send();
        for (var charges = 1; charges < 3; charges++) {
            var expected = charges;
            await().atMost(WAIT_MAX).until(() -> keys.size() >= expected);
            awaitHold("repeated", HoldReason.MISUSE);
            assertThat(keys).hasSize(expected);
            run(new ProcessesCommand(), "wire/repeated", "--force");
        }

        assertThat(end("repeated")).isEqualTo(ProcessInfo.Status.COMPLETED);
        assertThat(keys).hasSize(3);
    }

    @Test
    void forced_code_that_waits_before_the_earlier_calls_neither_repeats_them_nor_lacks_their_compensations() {
        for (var id : List.of("forced", "withdrawn")) {
            Consumer<ProcessContext> earlier = process -> {
                pay(process, id);
                process.onFailure(() -> pay(process, id + "-refund"));
                Release.awaitApproval(process);
            };
            begin(id, earlier);
            var wire = WireHttpClient.of(parvi, id);
            wire.get().until(ProcessInfo::hasWaitsUntil).within(WAIT_MAX).send();
            IN_USE.functions.put(id, process -> {
                pay(process, id + "-fee");
                if (id.equals("forced")) process.sleep(Duration.ofMillis(1));
                earlier.accept(process);
            });
            (id.equals("forced") ? wire.approve(Approval.getDefaultInstance()) : wire.cancel()).send();
            await().atMost(WAIT_MAX)
                    .until(() -> run(new ConsumersCommand(), "wire-process").contains("wire/" + id));
            run(new ConsumersCommand(), "wire-process", "--force", "wire/" + id);
            if (id.equals("forced")) continue;
            // A cancelled process pays no fee to get to its compensation, so it needs the earlier code.
            await().atMost(WAIT_MAX)
                    .until(() -> run(new ProcessesCommand(), "wire/" + id).contains("begins no new effect"));
            IN_USE.functions.put(id, earlier);
        }

        assertThat(List.of(end("forced"), end("withdrawn")))
                .containsExactly(ProcessInfo.Status.COMPLETED, ProcessInfo.Status.CANCELLED);
        assertThat(Stream.of("forced", "forced-fee", "withdrawn", "withdrawn-refund")
                        .map(ChangedWireIT::balance))
                .containsOnly(1L);
        assertThat(balance("withdrawn-fee")).isZero();
    }

    @Test
    void an_operator_tries_a_failed_compensation_again_or_leaves_it_out() {
        for (var id : List.of("retried", "left-out")) {
            begin(id, process -> {
                process.onFailure(() -> pay(process, id + "-last"));
                process.onFailure(() -> AccountClient.blocking(process)
                        .withdraw(id, WithdrawRequest.newBuilder().setAmount(1).build()));
                throw Rejection.of(Rejection.Code.FAILED_PRECONDITION, "sold out");
            });
            awaitHold(id, HoldReason.COMPENSATION_FAILED);
            AccountHttpClient.of(parvi, id).deposit(one()).send();
        }
        run(new ProcessesCommand(), "wire/retried", "--retry");
        run(new ProcessesCommand(), "wire/left-out", "--abandon");

        assertThat(List.of(end("retried"), end("left-out"))).containsOnly(ProcessInfo.Status.REJECTED);
        assertThat(Stream.of("retried", "retried-last", "left-out", "left-out-last")
                        .map(ChangedWireIT::balance))
                .containsExactly(0L, 1L, 1L, 1L);
        assertThat(run(new ProcessesCommand(), "wire/retried")).contains("tried again: compensation 1");
        assertThat(run(new ProcessesCommand(), "wire/left-out"))
                .contains("abandoned: compensation 1 at the call Withdraw of account/left-out");
    }

    @Test
    void an_operator_tries_a_failed_undo_again_or_leaves_it_out_and_the_function_completes() {
        var isRepaired = new AtomicBoolean();
        for (var id : List.of("undo-retried", "undo-left-out")) {
            begin(id, process -> {
                process.onFailure(() -> pay(process, "reversed"));
                try {
                    process.step(
                            "charge",
                            1,
                            Retry.times(1),
                            key -> {
                                throw new IOException("no answer");
                            },
                            done -> {
                                if (!isRepaired.get()) throw new StepFailed("no");
                            });
                } catch (StepFailed failed) {
                    process.undo(failed);
                }
            });
            awaitHold(id, HoldReason.COMPENSATION_FAILED);
        }

        isRepaired.set(true);
        run(new ProcessesCommand(), "wire/undo-retried", "--retry");
        run(new ProcessesCommand(), "wire/undo-left-out", "--abandon");

        assertThat(List.of(end("undo-retried"), end("undo-left-out"))).containsOnly(ProcessInfo.Status.COMPLETED);
        assertThat(balance("reversed")).isZero();
        assertThat(run(new ProcessesCommand(), "wire/undo-retried")).doesNotContain("unsettled");
        assertThat(run(new ProcessesCommand(), "wire/undo-left-out"))
                .contains("abandoned: the undo of the step", "unsettled: the step \"charge\" with the key")
                .doesNotContain("marker");
        assertThat(run(new ProcessesCommand(), "--status=unsettled"))
                .containsOnlyOnce("wire/undo-left-out")
                .doesNotContain("wire/undo-retried");
        assertThat(run(new ExplainCommand(), "wire/undo-left-out")).contains("It has left an unsettled effect");
    }

    @Test
    void the_timeline_has_the_last_failure_of_a_step_or_task_and_the_state_has_no_data() throws IOException {
        var attempts = new AtomicInteger();
        ProcessContext.Action flaky = key -> {
            if (attempts.incrementAndGet() % 2 == 1)
                throw new IOException("refusal " + attempts, new TimeoutException("late"));
        };
        begin("flaky", process -> {
            process.step("in turn", flaky);
            process.startStep("task", 1, Retry.forever(), flaky).join();
        });
        end("flaky");

        assertThat(run(new ProcessesCommand(), "wire/flaky"))
                .containsSubsequence(
                        "request: {\"from\":\"a\"",
                        "\"in turn\", after 2 attempts; last failure: java.io.IOException: refusal 1, caused by java.util.concurrent.TimeoutException: late",
                        "\"task\", after 2 attempts; last failure: java.io.IOException: refusal 3");
        assertThat(TestNode.send("GET", management() + "/state/wire/flaky", "").body())
                .contains("COMPLETED")
                .doesNotContain("\"request\"", "\"value\"");
    }

    @Test
    void a_failure_is_not_in_the_state_which_an_erasure_keeps() {
        var slow = Retry.forever().pausing(Duration.ofMinutes(5), Duration.ofMinutes(5));
        begin(
                "pausing",
                process -> process.step("mail", 1, slow, key -> {
                    throw new IOException("no mailbox of ann");
                }));
        awaitWaitFor("pausing", "attempt 2");

        assertThat(run(new ProcessesCommand(), "wire/pausing")).contains("no mailbox of ann");
        try (var store = openStore()) {
            assertThat(stateOf(new StoreAdapter(store), "wire/pausing").toString())
                    .contains("mail")
                    .doesNotContain("mailbox");
        }
        run(new ProcessesCommand(), "wire/pausing", "--cancel");
        end("pausing");
    }

    @Test
    void a_timeline_ends_a_cancelled_task_and_shows_a_wait_whose_events_are_gone() {
        var slow = Retry.forever().pausing(Duration.ofMinutes(5), Duration.ofMinutes(5));
        begin("racing", process -> {
            var mail = process.startStep(
                    "mail",
                    1,
                    slow,
                    key -> {
                        throw new IOException("no mailbox");
                    },
                    done -> {});
            Release.awaitApproval(process);
            mail.cancel();
            process.sleep(Duration.ofDays(1));
        });
        await().atMost(WAIT_MAX)
                .until(() -> run(new ProcessesCommand(), "wire/racing").contains("no mailbox"));
        WireHttpClient.of(parvi, "racing")
                .approve(Approval.getDefaultInstance())
                .send();
        awaitWaitFor("racing", "sleep");

        try (var store = openStore()) {
            var logs = new StoreAdapter(store);
            var state = stateOf(logs, "wire/racing");
            assertThat(ProcessTimeline.read(logs, "wire/racing", state).join().lines())
                    .filteredOn(line -> line.getFailure().contains("no mailbox"))
                    .singleElement()
                    .matches(ProcessLine::hasEndedAt);

            var erased = ProcessTimeline.read(new StoreAdapter(new InMemoryStore()), "wire/racing", state)
                    .join();
            assertThat(erased.lines()).noneMatch(ProcessLine::hasBegunAt);
            assertThat(erased.currentWait().orElseThrow().getText()).contains("sleep");
        }
        run(new ProcessesCommand(), "wire/racing", "--cancel");
        end("racing");
    }

    private static ProcessState stateOf(Logs logs, String process) {
        var state = ProcessState.getDefaultInstance();
        for (var entry : logs.read(process, 1, 100, 100).join())
            state = ProcessEvents.apply(state, StoredCalls.eventIn(entry));
        return state;
    }

    @Test
    void an_abandoned_undo_that_kept_failing_reverses_nothing_and_never_runs_again() {
        var keys = new CopyOnWriteArrayList<String>();
        begin("undo-waits", process -> {
            process.onFailure(() -> pay(process, "undo-waits-refund"));
            var charge = process.startStep("charge", 1, Retry.forever(), key -> {}, done -> {
                keys.add(done.undoKey());
                throw new RetryAfter(Duration.ofDays(1));
            });
            process.first(charge);
            charge.cancel();
            if (!charge.cancel()) charge.join();
            Release.awaitApproval(process);
        });
        awaitWaitFor("undo-waits", "undo charge");

        run(new ProcessesCommand(), "wire/undo-waits", "--abandon");
        awaitWaitFor("undo-waits", "Approve");
        assertThat(balance("undo-waits-refund")).isZero();
        run(new ProcessesCommand(), "wire/undo-waits", "--cancel");

        assertThat(end("undo-waits")).isEqualTo(ProcessInfo.Status.CANCELLED);
        assertThat(keys).hasSize(1);
        assertThat(run(new ProcessesCommand(), "wire/undo-waits")).containsOnlyOnce("unsettled:");
        assertThat(run(new ProcessesCommand(), "wire/undo-waits")).contains("; unsettled effects: 1");
    }

    @Test
    void the_repaired_code_of_an_abandoned_undo_takes_no_later_call() {
        var isRepaired = new AtomicBoolean();
        IN_USE.functions.put("bug-child", process -> {});
        begin("undo-bug", process -> {
            var child = process.startChild(() -> WireClient.of(process).run("bug-child", wire("a", "b", 1)), done -> {
                if (!isRepaired.get()) throw new IllegalStateException("a bug");
                pay(process, "undo-bug-refund");
            });
            process.first(child);
            if (!child.cancel()) pay(process, "undo-bug-refund");
            Release.awaitApproval(process);
        });
        awaitHold("undo-bug", HoldReason.CODE_FAILED);
        run(new ProcessesCommand(), "wire/undo-bug", "--abandon");
        awaitWaitFor("undo-bug", "Approve");

        isRepaired.set(true);
        run(new ProcessesCommand(), "wire/undo-bug", "--cancel");

        assertThat(end("undo-bug")).isEqualTo(ProcessInfo.Status.CANCELLED);
        assertThat(balance("undo-bug-refund")).isOne();
    }

    @Test
    void an_abandoned_compensation_is_reported_and_its_parent_does_not_take_it_for_done() {
        IN_USE.functions.put("stuck-child", process -> {
            process.onFailure(() -> {
                throw new StepFailed("no refund");
            });
            Release.awaitApproval(process);
        });
        begin("stuck-parent", process -> {
            if (process.startChild(() -> WireClient.of(process).run("stuck-child", wire("a", "b", 1)))
                    .cancel()) pay(process, "booked-again");
        });
        awaitWaitFor("stuck-parent", "stuck-child");
        awaitHold("stuck-child", HoldReason.COMPENSATION_FAILED);

        run(new ProcessesCommand(), "wire/stuck-child", "--abandon");

        assertThat(end("stuck-parent")).isEqualTo(ProcessInfo.Status.COMPLETED);
        assertThat(balance("booked-again")).isZero();
        assertThat(run(new ProcessesCommand(), "wire/stuck-child"))
                .contains("unsettled: the work behind the abandoned compensation 1");
    }

    private void awaitWaitFor(String id, String what) {
        WireHttpClient.of(parvi, id)
                .get()
                .until(info -> info.getWaitsFor().contains(what))
                .within(WAIT_MAX)
                .send();
    }

    @Test
    void a_cancellation_during_a_run_compensates_that_run_instead_of_continuing() {
        var isScreening = new AtomicBoolean();
        var cancelled = new CountDownLatch(1);
        begin("continuing", process -> {
            process.step("screen", key -> {
                isScreening.set(true);
                cancelled.await();
            });
            pay(process, "continuing");
            process.onFailure(() -> pay(process, "continuing-refund"));
            process.continueWith(wire("a", "b", 2));
        });
        await().atMost(WAIT_MAX).untilTrue(isScreening);

        WireHttpClient.of(parvi, "continuing").cancel().send();
        cancelled.countDown();

        assertThat(end("continuing")).isEqualTo(ProcessInfo.Status.CANCELLED);
        assertThat(List.of(balance("continuing"), balance("continuing-refund"))).containsOnly(1L);
    }

    @Test
    void an_operator_ends_a_process_whose_code_is_gone_and_the_timeline_says_what_was_left_out() {
        Consumer<ProcessContext> first = process -> process.onFailure(() -> pay(process, "gone-first"));
        for (var id : List.of("kid1", "kid2")) IN_USE.functions.put(id, Release::awaitApproval);
        begin(
                "gone",
                first.andThen(process -> process.onFailure(() -> pay(process, "gone-second")))
                        .andThen(process -> process.all(
                                List.of("kid1", "kid2"),
                                id -> WireClient.of(process).run(id, wire("a", "b", 1)))));
        WireHttpClient.of(parvi, "gone")
                .get()
                .until(info -> !info.getWaitsFor().isEmpty())
                .within(WAIT_MAX)
                .send();
        IN_USE.functions.put("gone", first);
        run(new ProcessesCommand(), "wire/gone", "--cancel");
        awaitHold("gone", HoldReason.CODE_DIFFERS);
        run(new ProcessesCommand(), "wire/gone", "--abandon");

        assertThat(List.of(end("gone"), end("kid1"), end("kid2"))).containsOnly(ProcessInfo.Status.CANCELLED);
        assertThat(List.of(balance("gone-first"), balance("gone-second"))).containsExactly(1L, 0L);
        assertThat(run(new ProcessesCommand(), "wire/gone"))
                .contains("abandoned: the function, and 1 of its compensations");
    }

    @Test
    void a_force_neither_drops_compensations_nor_accepts_the_difference_of_a_later_release() {
        Consumer<ProcessContext> reserve = process -> {
            pay(process, process.id());
            process.onFailure(() -> pay(process, process.id() + "-refund"));
        };
        begin("unregistered", reserve.andThen(Release::awaitApproval));
        WireHttpClient.of(parvi, "unregistered")
                .get()
                .until(ProcessInfo::hasWaitsUntil)
                .within(WAIT_MAX)
                .send();
        IN_USE.functions.put("unregistered", process -> process.sleep(Duration.ofDays(1)));
        run(new ProcessesCommand(), "wire/unregistered", "--cancel");
        awaitHold("unregistered", HoldReason.CODE_DIFFERS);
        await().atMost(WAIT_MAX)
                .until(() -> run(new ProcessesCommand(), "wire/unregistered").contains("its cancellation is stored"));
        run(new ProcessesCommand(), "wire/unregistered", "--force");
        awaitHold("unregistered", HoldReason.CODE_DIFFERS);
        IN_USE.functions.put("unregistered", reserve.andThen(Release::awaitApproval));
        run(new ProcessesCommand(), "wire/unregistered", "--cancel");
        end("unregistered");
        assertThat(balance("unregistered-refund")).isOne();

        begin("buggy", reserve.andThen(process -> {
            throw new IllegalStateException("a bug");
        }));
        awaitHold("buggy", HoldReason.CODE_FAILED);
        run(new ProcessesCommand(), "wire/buggy", "--force");
        awaitHold("buggy", HoldReason.CODE_FAILED);
        IN_USE.functions.put("buggy", process -> pay(process, "buggy-other"));
        awaitHold("buggy", HoldReason.CODE_DIFFERS);
        run(new ProcessesCommand(), "wire/buggy", "--abandon");
        end("buggy");
        assertThat(balance("buggy-other")).isZero();
    }

    @Test
    void a_held_process_passes_its_cancellation_on_to_its_children() {
        IN_USE.functions.put("of-held", Release::awaitApproval);
        Consumer<ProcessContext> earlier = process -> {
            process.startChild(() -> WireClient.of(process).run("of-held", wire("a", "b", 1)));
            Release.awaitApproval(process);
            pay(process, "held-parent");
        };
        begin("held-parent", earlier);
        var wire = WireHttpClient.of(parvi, "held-parent");
        wire.get().until(ProcessInfo::hasWaitsUntil).within(WAIT_MAX).send();
        IN_USE.functions.put("held-parent", process -> {});
        wire.approve(Approval.getDefaultInstance()).send();
        awaitHold("held-parent", HoldReason.CODE_DIFFERS);

        wire.cancel().send();
        assertThat(end("of-held")).isEqualTo(ProcessInfo.Status.CANCELLED);
        IN_USE.functions.put("held-parent", earlier);
        assertThat(end("held-parent")).isEqualTo(ProcessInfo.Status.CANCELLED);
        assertThat(balance("held-parent")).isZero();
    }

    @Test
    void a_rehearsal_finds_a_bug_in_a_compensation() {
        begin("rehearsed", Release::awaitApproval);
        WireHttpClient.of(parvi, "rehearsed")
                .get()
                .until(ProcessInfo::hasWaitsUntil)
                .within(WAIT_MAX)
                .send();
        var next = new Release();
        next.functions.put("rehearsed", process -> {
            process.onFailure(() -> {
                throw new IllegalStateException("a bug in the refund");
            });
            process.onFailure(() -> pay(process, "rehearsed"));
            Release.awaitApproval(process);
        });

        assertThat(rehearse(next, "rehearsed")).singleElement().asString().contains("a bug in the refund");
        assertThat(balance("rehearsed")).isZero();
    }

    @Test
    void a_signal_does_not_wait_for_the_backlog_of_its_type() {
        var provider = new CountDownLatch(1);
        var backlog = IntStream.range(0, 300).mapToObj(n -> "backlog-" + n).toList();
        var begun = new AtomicInteger();
        begin("signalled", Release::awaitApproval);
        var wire = WireHttpClient.of(parvi, "signalled");
        wire.get().until(ProcessInfo::hasWaitsUntil).within(WAIT_MAX).send();
        try {
            for (var id : backlog)
                begin(
                        id,
                        process -> process.step("charge", key -> {
                            begun.incrementAndGet();
                            provider.await();
                        }));
            wire.approve(Approval.getDefaultInstance()).send();

            assertThat(end("signalled")).isEqualTo(ProcessInfo.Status.COMPLETED);
            assertThat(begun).hasValueLessThan(backlog.size());
        } finally {
            provider.countDown();
        }
        backlog.forEach(ChangedWireIT::end);
    }

    @Tag("features")
    @Test
    void a_function_that_never_returns_is_held_and_can_be_cancelled() {
        var never = new Semaphore(0);
        begin("endless", process -> {
            pay(process, "endless");
            process.onFailure(() -> pay(process, "endless-refund"));
            never.acquireUninterruptibly();
        });
        awaitHold("endless", HoldReason.ENDLESS_FUNCTION);
        WireHttpClient.of(parvi, "endless").cancel().send();

        assertThat(end("endless")).isEqualTo(ProcessInfo.Status.CANCELLED);
        never.release(2);
        assertThat(List.of(balance("endless"), balance("endless-refund"))).containsOnly(1L);
    }

    @Test
    void a_reset_adds_nothing_to_a_process_that_has_ended() {
        begin("ended", process -> pay(process, "ended"));
        end("ended");
        IN_USE.functions.put("ended", process -> pay(process, "added"));

        run(new ConsumersCommand(), "wire-process", "--reset", "first");
        begin("later", process -> {});
        end("later");
        await().atMost(WAIT_MAX)
                .until(() -> run(new ConsumersCommand(), "wire-process").matches("(?s).* 0 s +0\\s*"));
        assertThat(balance("added")).isZero();
    }

    @Test
    void a_marker_lets_a_consumer_add_a_step_for_the_events_that_have_not_passed_it() {
        var steps = new ArrayList<String>();
        BONUSES.reaction = context -> {
            bonus(context);
            throw new IllegalStateException("the mail server is down");
        };
        AccountHttpClient.of(parvi, "saver-old").deposit(one()).send();
        await().atMost(WAIT_MAX)
                .untilAsserted(
                        () -> assertThat(run(new ConsumersCommand(), "bonuses")).contains("mail server"));

        var next = new Bonuses();
        next.reaction = context -> {
            context.once("check", Boolean.class, () -> steps.add(context.id()));
            bonus(context);
        };
        assertThat(rehearse(next, "saver-old"))
                .singleElement()
                .asString()
                .contains("the step \"check\" instead of a command for account/bonus");
        next.reaction = context -> {
            if (context.isAfter("check")) context.once("check", Boolean.class, () -> steps.add(context.id()));
            bonus(context);
        };
        assertThat(rehearse(next, "saver-old")).isEmpty();

        BONUSES.reaction = next.reaction;
        AccountHttpClient.of(parvi, "saver-new").deposit(one()).send();
        run(new ConsumersCommand(), "bonuses", "--retry", "all");
        await().atMost(WAIT_MAX)
                .until(() -> balance("bonus") == 2
                        && !run(new ConsumersCommand(), "bonuses").contains("saver"));
        assertThat(steps).containsExactly("saver-new");
    }

    @Test
    void a_rehearsal_names_each_process_that_would_get_an_invented_primitive() {
        var next = new Release();
        for (var id : List.of("quoted", "quoted-task", "quoted-boxed")) {
            begin(id, quoting(Quote.class, new Quote(5)));
            WireHttpClient.of(parvi, id)
                    .get()
                    .until(info -> info.getWaitsFor().contains("Approve"))
                    .within(WAIT_MAX)
                    .send();
            await().atMost(WAIT_MAX)
                    .until(() -> run(new ProcessesCommand(), "wire/" + id)
                            .lines()
                            .anyMatch(line -> line.endsWith("the step \"quote\"")));
            next.functions.put(id, quoting(Counted.class, new Counted(5, 1)));
        }
        next.functions.put("quoted-boxed", quoting(Boxed.class, new Boxed(5, 1)));

        assertThat(adviceFor(next, finding -> {}))
                .containsEntry("In the process wire, " + INVENTED, Set.of("wire/quoted", "wire/quoted-task"))
                .noneSatisfy((sentence, concerned) -> assertThat(concerned).contains("wire/quoted-boxed"));
        next.functions.keySet().forEach(id -> run(new ProcessesCommand(), "wire/" + id, "--cancel"));
        next.functions.keySet().forEach(ChangedWireIT::end);
    }

    @Test
    void a_rehearsal_names_each_entity_whose_consumer_would_get_an_invented_primitive() {
        BONUSES.reaction = context -> {
            context.once("quote", Quote.class, () -> new Quote(5));
            throw new IllegalStateException("the printer is down");
        };
        AccountHttpClient.of(parvi, "saver-quoted").deposit(one()).send();
        await().atMost(WAIT_MAX)
                .until(() -> run(new ConsumersCommand(), "bonuses").contains("printer"));

        var next = new Bonuses();
        next.reaction = context -> context.once("quote", Counted.class, () -> new Counted(5, 1));
        assertThat(adviceFor(next, finding -> {}))
                .containsEntry("In the consumer bonuses, " + INVENTED, Set.of("account/saver-quoted"));

        BONUSES.reaction = next.reaction;
        run(new ConsumersCommand(), "bonuses", "--retry", "all");
        await().atMost(WAIT_MAX)
                .until(() -> !run(new ConsumersCommand(), "bonuses").contains("saver"));
    }

    private static <T> Consumer<ProcessContext> quoting(Class<T> type, T quote) {
        return process -> {
            if (process.id().endsWith("task")) {
                var task = process.startStep("quote", "item", type, Retry.forever(), key -> quote);
                Release.awaitApproval(process);
                task.join();
            } else {
                process.step("quote", type, key -> quote);
                Release.awaitApproval(process);
            }
        };
    }

    private static List<String> rehearse(EventConsumer<?> next, String id) {
        var findings = new ArrayList<String>();
        adviceFor(next, finding -> {
            if (finding.entity().endsWith(id)) findings.add(finding.what());
        });
        return findings;
    }

    private static Map<String, Set<String>> adviceFor(EventConsumer<?> next, Consumer<Finding> onFinding) {
        try (var store = openStore()) {
            var work = new OpenWork(
                    store, List.<Entity<?, ?>>of(new Account(), new WireEntity()), same -> same, onFinding);
            work.replay(next);
            return work.advice();
        }
    }

    private static EventStore openStore() {
        return EventStore.open(ConfigFactory.parseMap(Map.of("parvi.persistence.store", store()))
                .withFallback(ConfigFactory.load()));
    }

    private static void begin(String id, Consumer<ProcessContext> function) {
        IN_USE.functions.put(id, function);
        WireHttpClient.of(parvi, id).start(wire("a", "b", 1)).send();
    }

    private static void awaitHold(String id, HoldReason reason) {
        WireHttpClient.of(parvi, id)
                .get()
                .until(info -> info.getHeld() == reason)
                .within(WAIT_MAX)
                .send();
        await().atMost(WAIT_MAX)
                .until(() -> run(new ProcessesCommand(), "wire/" + id).contains("--abandon"));
    }

    private static ProcessInfo.Status end(String id) {
        return WireHttpClient.of(parvi, id)
                .get()
                .until(ProcessInfo::hasEndedAt)
                .within(WAIT_MAX)
                .send()
                .value()
                .getStatus();
    }

    private static void pay(ProcessContext process, String account) {
        AccountClient.blocking(process).deposit(account, one());
    }

    private static void bonus(EventContext context) {
        AccountClient.blocking(context).deposit("bonus", one());
    }

    private static DepositRequest one() {
        return DepositRequest.newBuilder().setAmount(1).build();
    }

    private static long balance(String account) {
        return AccountHttpClient.of(parvi, account)
                .get(GetRequest.getDefaultInstance())
                .send()
                .value()
                .getBalance();
    }

    private static String store() {
        return "sqlite:" + data.resolve("parvi.db");
    }

    private static String management() {
        return cluster.node("A").managementUrl();
    }

    private static String run(Object command, String... arguments) {
        var out = new StringWriter();
        var all = Stream.concat(Stream.of(arguments), Stream.of("--node=" + management()))
                .toArray(String[]::new);
        assertThat(new CommandLine(command)
                        .setOut(new PrintWriter(out))
                        .setErr(new PrintWriter(out))
                        .execute(all))
                .as(out::toString)
                .isZero();
        return out.toString();
    }
}
