package dev.parvi.core.workers;

import static dev.parvi.core.workers.VirtualNode.CONSUMER;
import static dev.parvi.core.workers.VirtualNode.send;
import static dev.parvi.entity.LedgerCommands.command;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.copy.Export;
import dev.parvi.core.copy.Import;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.Positions;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Origin;
import dev.parvi.protobuf.ConsumerPosition;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests consumers after an import and after a lost cursor. */
class RestoredConsumerTest {
    private final VirtualNode source = new VirtualNode();
    private final VirtualNode target = new VirtualNode();

    @ParameterizedTest
    @ValueSource(strings = {"", "ledger/"})
    void after_an_import_a_consumer_continues_with_its_backlog_its_held_events_and_its_timers(String prefix)
            throws IOException {
        source.reactions.put("s/1", context -> send(context.at(context.time().plusSeconds(600)), "a", "Add", 70));
        source.reactions.put("s-held/1", VirtualNode::fail);
        source.add("s", 1).add("s-held", 1).start().pass(1).stop().add("s", 1).add("s-held", 1);
        restore(prefix);
        target.reactions.remove("s-held/1");

        assertThat(target.start().add("s", 1).pass(60).received)
                .containsExactlyInAnyOrder("s/2", "s/3", "s-held/1", "s-held/2");
        assertThat(target.total("a")).isZero();
        assertThat(target.pass(600).total("a")).isEqualTo(70);
    }

    @Test
    void a_long_backlog_is_delivered_in_order_and_once_across_restarts_and_another_export() throws IOException {
        source.add("s", 1).start().pass(1).stop();
        for (var n = 0; n < 1_000; n++) source.add("s" + n, 1);
        for (var n = 0; n < 700; n++) source.add("s", 1);
        restore("");
        var pages = new AtomicLong();
        target.faults.put(
                "feed",
                any -> pages.incrementAndGet() > 12 ? CompletableFuture.failedFuture(new NotServing("away")) : null);
        target.start().pass(1).kill();
        var last = new VirtualNode();
        copy(target, last, "");

        assertThat(target.received).hasSizeBetween(1, 1_699);
        target.received.addAll(last.start().pass(5).received);
        assertThat(target.received).hasSize(1_700).doesNotHaveDuplicates();
        assertThat(target.received.stream()
                        .filter(event -> event.startsWith("s/"))
                        .map(event -> Integer.parseInt(event.substring(2))))
                .isSorted();
    }

    @Test
    void after_an_import_into_a_store_with_entities_a_consumer_waits_for_a_reset_and_then_finds_the_rejection()
            throws IOException {
        source.reactions.put("s/1", context -> send(context, "a", "Take", 70));
        source.add("s", 1).start().add("a", 100);
        target.add("own", 1);
        restore("");

        assertThat(target.start().pass(60).stop().start().pass(60).received).isEmpty();
        assertThat(target.stored(CONSUMER))
                .extracting(ConsumerPosition::getStopped)
                .containsOnly(Positions.IMPORTED);
        assertThat(target.log.get(0)).endsWith("parvi consumers steps --reset first|end");
        assertThat(target.reset(false).received).containsExactly("s/1");
        assertThat(target.total("a")).isEqualTo(100);
    }

    @Test
    void an_import_stops_a_consumer_that_has_a_position_in_the_target() throws IOException {
        source.add("s", 1);
        target.start();
        restore("");

        assertThat(target.pass(60).received).isEmpty();
        assertThat(target.reset(true).add("s", 1).pass(1).received).containsExactly("s/2");
    }

    @Test
    void neither_a_repeated_import_nor_an_old_one_stops_a_consumer() throws IOException {
        source.add("s", 1);
        restore("");
        target.start().reset(true);
        restore("");
        target.start(target.new Steps() {
            @Override
            public String name() {
                return "added-later";
            }
        });

        assertThat(target.add("s", 1).pass(1).received).containsExactlyInAnyOrder("s/1", "s/2", "s/2");
    }

    @Test
    void an_intent_is_not_completed_in_the_imported_store() throws IOException {
        var unused = new LedgerCopy(source.store, "a")
                .submit(command("a", "Add", 70, "key").withOrigin(Origin.ofEvent(CONSUMER, 1, "ledger/s")));
        restore("");
        target.ask(command("a", "Add", 1, "other").withOrigin(Origin.ofEvent(CONSUMER, 1, "ledger/s")));

        assertThat(target.total("a")).isOne();
    }

    @Test
    void a_lost_cursor_stops_the_consumer_also_if_it_becomes_valid_again() {
        target.add("s", 1)
                .start()
                .faults
                .put(
                        "feed",
                        arguments -> CompletableFuture.failedFuture(
                                new DeliveryStore.CursorLost("it is from another server")));
        target.pass(1).faults.clear();

        assertThat(target.add("s", 1).stop().start().pass(60).received).containsExactly("s/1");
        assertThat(target.stored(CONSUMER))
                .allSatisfy(position -> assertThat(position.getStopped()).endsWith("it is from another server"));
        assertThat(target.reset(false).received).containsExactly("s/1", "s/1", "s/2");
    }

    @Test
    void an_export_has_the_outcomes_of_commands_that_were_rejected_while_it_read_the_entities() throws IOException {
        source.reactions.put("s/1", context -> send(context, "a", "Take", 70));
        for (var n = 0; n < 600; n++) source.add("other" + n, 1);
        var isSent = new AtomicBoolean();
        var file = new ByteArrayOutputStream();
        new Export(source.events, "", (totals, share) -> {
                    if (!isSent.getAndSet(true)) source.add("s", 1).start();
                })
                .to(file);
        new Import(target.events, "", (totals, share) -> {})
                .from("export", new ByteArrayInputStream(file.toByteArray()), 0);
        target.reactions.putAll(source.reactions);

        assertThat(target.add("a", 100).start().reset(false).received).containsExactly("s/1");
        assertThat(target.total("a")).isEqualTo(100);
    }

    private void restore(String prefix) throws IOException {
        copy(source, target, prefix);
    }

    private static void copy(VirtualNode source, VirtualNode target, String prefix) throws IOException {
        var file = new ByteArrayOutputStream();
        new Export(source.events, prefix, (totals, share) -> {}).to(file);
        new Import(target.events, prefix, (totals, share) -> {})
                .from("export", new ByteArrayInputStream(file.toByteArray()), 0);
        target.reactions.putAll(source.reactions);
    }
}
