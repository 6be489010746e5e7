package dev.parvi.core.process;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.CommandOutcome.Completed;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.Ledger;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class ReplyWaitTest {
    /** Everything else here completes in the calling thread, so only a pause could leave the result open. */
    @Test
    void a_wait_ends_at_its_deadline_without_a_further_pause() {
        var read = Objects.requireNonNull(Ledger.TYPE.method("Read"));
        var deadline = Instant.now().plusMillis(300);
        var query = new EntityCommand(
                Ledger.TYPE, "a", read, read.request(), "", true, EntityCommand.ANY_REVISION, deadline, "", "");
        var unchanged = new Completed(1, read.reply(), false);
        ReplyWait.Changes none = (about, revision, atMost) -> {
            while (!Instant.now().isAfter(deadline)) LockSupport.parkNanos(atMost.toNanos());
            return completedFuture(revision);
        };

        var result = new ReplyWait(command -> completedFuture(unchanged), none, () -> false)
                .until(query, unchanged, reply -> false);

        assertThat(result.getNow(null)).isEqualTo(Optional.empty());
    }
}
