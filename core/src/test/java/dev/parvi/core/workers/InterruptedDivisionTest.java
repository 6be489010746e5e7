package dev.parvi.core.workers;

import static dev.parvi.core.workers.VirtualNode.CONSUMER;
import static dev.parvi.core.workers.VirtualNode.send;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.copy.Export;
import dev.parvi.core.copy.Import;
import dev.parvi.core.copy.Progress;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions.Resolution;
import dev.parvi.core.positions.Workers;
import dev.parvi.entity.EventContext;
import dev.parvi.protobuf.HeldEntity;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Freezes a dividing node before each of its requests in turn. Each source has four events: one that was handled, one that waits or is held at the
 * division, and two later ones. Each sends a command; the first sets a timer, which the third may cancel.
 */
@Tag("unit")
class InterruptedDivisionTest {
    private static final List<String> SOURCES =
            IntStream.range(0, 24).mapToObj(n -> "s" + n).toList();
    private static final Instant DUE =
            Instant.ofEpochMilli(VirtualNode.START_MILLIS).plusSeconds(3_600);

    @Test
    void after_a_crash_each_event_and_timer_takes_effect_once_and_in_order() {
        atEachRequest(1, run -> {
            run.takeOver(new VirtualNode(run.node.events));
            run.finish();
        });
    }

    @Test
    void a_frozen_node_that_continues_later_damages_nothing() {
        atEachRequest(1, run -> {
            run.takeOver(new VirtualNode(run.node.events));
            if (run.random.nextBoolean()) run.restart();
            run.freeze.end().pass(3).kill();
            run.node.pass(6);
            run.finish();
        });
    }

    @Test
    void an_export_continues_in_another_store() {
        atEachRequest(3, run -> {
            run.takeOver(copyOf(run.node));
            run.finish();
        });
    }

    @Test
    void an_event_that_an_operator_skips_stays_skipped() {
        atEachRequest(1, run -> {
            for (var id : run.failing) {
                assertThat(run.node.positions.resolve(CONSUMER, "ledger/" + id, 2, Resolution.SKIP))
                        .isCompletedWithValue(true);
                run.skipped.add(id);
            }
            run.failing.clear();
            if (run.random.nextBoolean()) run.freeze.end().pass(3).stop();
            run.takeOver(new VirtualNode(run.node.events));
            run.finish();
        });
    }

    @Test
    void a_reset_delivers_all_events_again() {
        atEachRequest(1, run -> {
            run.node.positions.reset(CONSUMER, false).join();
            run.handled.clear();
            run.delivered.clear();
            if (run.random.nextBoolean()) run.freeze.end().pass(3).stop();
            run.takeOver(new VirtualNode(run.node.events));
            run.finish();
        });
    }

    private static void atEachRequest(int stride, Consumer<Run> test) {
        var requests = 0;
        for (var isOver = false; !isOver; requests += stride) {
            var run = new Run(requests);
            isOver = Workers.quarters().stream().allMatch(run::isReplaced);
            try {
                test.accept(run);
            } catch (AssertionError | RuntimeException failed) {
                throw new AssertionError("frozen after " + requests + " requests", failed);
            }
            assertThat(isOver || run.wasFrozen).as("the division ends").isTrue();
        }
        assertThat(requests).isGreaterThan(60);
    }

    static VirtualNode copyOf(VirtualNode source) {
        var file = new ByteArrayOutputStream();
        var copy = new VirtualNode();
        try {
            new Export(source.events, "", Progress.silent()).to(file);
            new Import(copy.events, "", Progress.silent())
                    .from("export", new ByteArrayInputStream(file.toByteArray()), 0);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return copy;
    }

    /** The number of requests is also the seed. */
    private static final class Run {
        final Random random;
        final Freeze freeze;
        final boolean wasFrozen;
        final Set<String> failing = new HashSet<>();
        final Set<String> skipped = new HashSet<>();
        final Set<String> cancelling = new HashSet<>();
        final List<String> delivered = new ArrayList<>();

        /** The events that a stored position covers. */
        final Set<String> handled = new HashSet<>();

        final List<String> repeated = new ArrayList<>();
        VirtualNode node = withReactions(new VirtualNode());

        Run(int requests) {
            random = new Random(requests * 7_919L);
            for (var id : SOURCES) {
                if (random.nextInt(4) == 0) failing.add(id);
                if (random.nextBoolean()) cancelling.add(id);
                node.add(id, 1);
            }
            failing.forEach(id -> node.add(id, 1));
            node.start().pass(1).stop();
            handled.addAll(delivered);
            for (var id : SOURCES) if (!failing.contains(id)) node.add(id, 1);
            freeze = new Freeze(node, requests);
            node.divides = true;
            node.start();
            wasFrozen = freeze.hasBegun();
        }

        private VirtualNode withReactions(VirtualNode other) {
            SOURCES.forEach(id -> other.reactions.put(id, this::react));
            return other;
        }

        private void react(EventContext context) {
            var id = context.id();
            if (context.revision() == 2 && failing.contains(id)) VirtualNode.fail(context);
            var event = id + "/" + context.revision();
            (handled.contains(event) ? repeated : delivered).add(event);
            send(context, "a" + id, "Add", 1);
            if (context.revision() == 1) send(context.at(DUE, "end"), "t" + id, "Add", 1);
            if (context.revision() == 3 && cancelling.contains(id)) context.cancel("end");
        }

        boolean isReplaced(int quarter) {
            var log = new PositionLog(node.store, CONSUMER, quarter).name();
            return node.positions.isDivided(CONSUMER, quarter).join()
                    && node.events.timers().page(log, null, 1).join().isEmpty();
        }

        /** Continues on a node that may not ask for the division. */
        void takeOver(VirtualNode next) {
            node = withReactions(next);
            node.divides = random.nextBoolean();
            SOURCES.forEach(id -> node.add(id, 1));
            node.start().pass(3);
            assertThat(node.held())
                    .extracting(HeldEntity::getEntity)
                    .containsExactlyInAnyOrderElementsOf(
                            failing.stream().map(id -> "ledger/" + id).toList());
            handled.addAll(delivered);
        }

        void restart() {
            node.stop().divides = true;
            node.start().pass(1);
        }

        void finish() {
            restart();
            failing.clear();
            SOURCES.forEach(id -> node.add(id, 1));
            node.clockErrorMillis = DUE.toEpochMilli() - VirtualNode.START_MILLIS;
            node.getsAllHints = true;
            node.pass(45);

            assertThat(repeated).isEmpty();
            assertThat(Workers.quarters()).allMatch(this::isReplaced);
            assertThat(node.held()).isEmpty();
            for (var id : SOURCES) {
                var expected = IntStream.rangeClosed(1, 4)
                        .filter(revision -> revision != 2 || !skipped.contains(id))
                        .mapToObj(revision -> id + "/" + revision)
                        .toList();
                assertThat(delivered.stream()
                                .filter(event -> event.startsWith(id + "/"))
                                .distinct())
                        .containsExactlyElementsOf(expected);
                assertThat(node.total("a" + id)).as("commands of %s", id).isEqualTo(expected.size());
                assertThat(node.total("t" + id)).as("timer of %s", id).isEqualTo(cancelling.contains(id) ? 0 : 1);
            }
        }
    }
}
