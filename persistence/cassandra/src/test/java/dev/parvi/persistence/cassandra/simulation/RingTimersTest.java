package dev.parvi.persistence.cassandra.simulation;

import static dev.parvi.persistence.StoreClient.appendOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.parvi.core.timers.Schedule.Change;
import dev.parvi.core.timers.Schedule.Postponement;
import dev.parvi.core.timers.Schedule.Timer;
import dev.parvi.persistence.EventLog.AppendResult;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.TimerStore;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Interrupts the two writes of a timer, in whichever order the store makes them. */
@Tag("unit")
final class RingTimersTest {
    private static final String OWNER = ".consumer/ends/0-3";

    private final BlockingRing simulated = new BlockingRing(1_000);
    private final PausingNode worker = new PausingNode(simulated);
    private final TimerStore other = simulated.open().timers();
    private final Timer first = timer(1);

    @BeforeEach
    void setFirst() {
        set(worker.store, first).join();
    }

    @Test
    void a_read_between_the_writes_of_a_timer_does_not_lose_it() {
        var second = timer(2);
        var setting = worker.until(secondWrite(), store -> set(store, second));

        other.page(OWNER, null, 10).join();
        setting.resume().join();

        assertThat(other.due(OWNER, Long.MAX_VALUE, 10)).isCompletedWithValue(List.of(second));
    }

    @Test
    void a_crash_between_the_writes_of_a_postponement_does_not_lose_the_timer() {
        var later = new Postponement(first, first.timeMillis() + 1_000);

        worker.until(secondWrite(), store -> store.timers().postpone(OWNER, List.of(later)));

        assertThat(other.due(OWNER, Long.MAX_VALUE, 10).join()).contains(first.at(later.untilMillis()));
    }

    private static Predicate<String> secondWrite() {
        var writes = new AtomicInteger();
        return text -> text.matches("(INSERT INTO|DELETE FROM) parvi.timer.*")
                && !text.contains("done")
                && writes.incrementAndGet() == 2;
    }

    private static CompletableFuture<AppendResult> set(EventStore store, Timer timer) {
        return store.timers().change(appendOf(OWNER, timer.revision() - 1, "w", "changed"), List.of(Change.set(timer)));
    }

    private static Timer timer(long revision) {
        return new Timer(
                "a/1", "end", revision, EventLoop.START_MILLIS + revision * 60_000, ByteString.copyFromUtf8("ring"));
    }
}
