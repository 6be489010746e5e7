package dev.parvi.bench.peers;

import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.samples.bank.Account;
import dev.parvi.samples.bank.AccountEvent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** The projection of both sides. It only counts, so that the delivery is measured, and prints the delay of every hundredth event. */
public final class DepositCount extends EventConsumer<AccountEvent> {
    public static final int STEP = 100;
    private static final String LINE = "projected after ms: ";

    private static final AtomicLong COUNT = new AtomicLong();

    /** Returns the delays that these nodes have printed so far, in milliseconds. */
    public static List<Long> delaysIn(Processes nodes) {
        try (var lines = Files.lines(nodes.log())) {
            return lines.filter(line -> line.matches(LINE + "\\d+"))
                    .map(line -> Long.parseLong(line.substring(LINE.length())))
                    .toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    static void add(long eventMillis) {
        if (COUNT.incrementAndGet() % STEP == 0)
            System.out.println(LINE + Math.max(0, System.currentTimeMillis() - eventMillis));
    }

    @Override
    public EntityType<?, AccountEvent> type() {
        return Account.TYPE;
    }

    @Override
    protected void accept(AccountEvent event, EventContext context) {
        add(context.time().toEpochMilli());
    }
}
