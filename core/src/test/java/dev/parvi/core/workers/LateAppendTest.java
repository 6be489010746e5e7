package dev.parvi.core.workers;

import static dev.parvi.entity.LedgerCommands.command;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.CommandOutcome.Completed;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests an owner whose recovery has not fenced a paused predecessor. */
final class LateAppendTest {
    private static final EntityCommand READ = command("a", "Read", 0, "");

    private final VirtualNode node = new VirtualNode();
    private final LedgerCopy paused = new LedgerCopy(node.store, "a");
    private final LedgerCopy owner = new LedgerCopy(node.faulty, "a").expectingLateAppend();

    @Test
    void a_rejection_is_not_based_on_a_state_that_lacks_the_append() {
        paused.ask(command("a", "Add", 5, "k1"));

        assertThat(owner.ask(command("a", "Take", 5, "k2"))).isInstanceOf(NotServing.class);
    }

    @Test
    void a_query_is_not_confirmed_by_a_read_that_began_before_it() {
        var early = new CompletableFuture<Long>();
        node.faults.put("head", arguments -> early);
        var first = owner.submit(READ);
        node.faults.clear();
        paused.ask(command("a", "Add", 5, "k1"));
        var second = owner.submit(READ);

        early.complete(0L);
        owner.settle();

        assertThat(first.join()).isInstanceOf(Completed.class);
        assertThat(second.join()).isInstanceOf(NotServing.class);
    }

    @Test
    void concurrent_queries_share_their_reads() {
        var reads = new AtomicInteger();
        node.faults.put("head", arguments -> {
            reads.incrementAndGet();
            return null;
        });
        var answers = Stream.generate(() -> owner.enqueue(READ)).limit(50).toList();

        owner.settle();

        assertThat(answers).allMatch(answer -> answer.join() instanceof Completed);
        assertThat(reads).hasValue(2);
    }

    @Test
    void queries_need_the_store_only_until_the_owner_has_appended() {
        node.faults.put("head", arguments -> failedFuture(new NotServing("the store is away")));
        assertThat(owner.ask(READ)).isInstanceOf(NotServing.class);

        assertThat(owner.ask(command("a", "Add", 5, "k1"))).isInstanceOf(Completed.class);
        assertThat(owner.ask(READ)).isInstanceOf(Completed.class);
    }
}
