package dev.parvi.scenarios.release1;

import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import java.util.concurrent.TimeUnit;

/** A ledger whose command handler blocks. */
public final class SlowLedger extends Ledger {
    private static final long WAIT_MILLIS = 300;

    @Override
    protected Effect<Total> add(LedgerState state, AddRequest command, CommandContext context) {
        try {
            TimeUnit.MILLISECONDS.sleep(WAIT_MILLIS);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
        return super.add(state, command, context);
    }
}
