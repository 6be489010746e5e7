package dev.parvi.sharding;

import static dev.parvi.entity.LedgerCommands.command;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.apache.pekko.actor.ActorRef;
import org.junit.jupiter.api.Test;

class PendingCommandTest {
    private static final long SECOND = 1_000_000_000;

    private final PendingCommand pending = new PendingCommand(
            ActorRef.noSender(), new TimedCommand(command("a", "Add", 1, "k"), 10 * SECOND), "ledger/a", 11 * SECOND);

    @Test
    void each_stage_gets_its_time() {
        pending.times().onDeciding(13 * SECOND);
        pending.times().onDecided(16 * SECOND);

        assertThat(loggedAt(20 * SECOND))
                .isEqualTo("slow: ledger/a Add took 1.000 s in the mailbox, 2.000 s waiting for a look-up,"
                        + " 3.000 s in its code, 4.000 s until stored");
    }

    @Test
    void a_successful_look_up_counts_as_neither_code_time_nor_store_time() {
        pending.times().onLookedUp(15 * SECOND);

        assertThat(loggedAt(15 * SECOND))
                .contains("4.000 s waiting for a look-up, 0.000 s in its code, 0.000 s until stored");
    }

    private String loggedAt(long nanos) {
        Logger logger = new LoggerContext().getLogger(PendingCommandTest.class);
        var lines = new ListAppender<ILoggingEvent>();
        lines.start();
        logger.addAppender(lines);
        pending.logAsSlow(7, nanos, logger);
        return lines.list.get(0).getFormattedMessage();
    }
}
