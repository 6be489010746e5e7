package dev.parvi.bench.peers;

import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.samples.bank.Account;
import dev.parvi.samples.bank.AccountEvent;
import java.util.concurrent.atomic.AtomicLong;

/** The projection of both sides. It only counts, so that the delivery is measured, and prints a line for every hundredth event. */
public final class DepositCount extends EventConsumer<AccountEvent> {
    static final int STEP = 100;
    static final String LINE = "projected";

    private static final AtomicLong COUNT = new AtomicLong();

    static void add() {
        if (COUNT.incrementAndGet() % STEP == 0) System.out.println(LINE);
    }

    @Override
    public EntityType<?, AccountEvent> type() {
        return Account.TYPE;
    }

    @Override
    protected void accept(AccountEvent event, EventContext context) {
        add();
    }
}
