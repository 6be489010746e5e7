package dev.parvi.samples.recipes;

import static java.lang.System.Logger.Level.INFO;

import com.google.protobuf.util.Timestamps;
import dev.parvi.process.ProcessContext;
import java.time.Duration;
import java.time.Instant;
import java.util.function.ObjLongConsumer;

/** A process that lives for years. Each period is one run of its function. */
public final class Membership extends MembershipProcess {
    private final ObjLongConsumer<String> provider;

    /** @param provider charges cents under a key */
    public Membership(ObjLongConsumer<String> provider) {
        this.provider = provider;
    }

    @Override
    protected Plan run(Plan plan, ProcessContext process) {
        var due = Instant.ofEpochSecond(plan.getDue().getSeconds());
        var first = process.first(ON_CHANGE_FEE, ON_LEAVE, process.until(due));
        if (first.is(ON_LEAVE)) return plan;
        if (first.value() instanceof Fee fee) return process.continueWith(plan(due, fee.getCents()));
        process.log().log(INFO, "charges the fee of {0}", due);
        process.step("charge", due, key -> provider.accept(key, plan.getCents()));
        return process.continueWith(plan(due.plus(Duration.ofDays(30)), plan.getCents()));
    }

    static Plan plan(Instant due, long cents) {
        return Plan.newBuilder()
                .setDue(Timestamps.fromSeconds(due.getEpochSecond()))
                .setCents(cents)
                .build();
    }
}
