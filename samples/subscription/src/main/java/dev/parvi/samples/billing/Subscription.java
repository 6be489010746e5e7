package dev.parvi.samples.billing;

import static dev.parvi.samples.billing.Standing.Stage.ACTIVE;
import static dev.parvi.samples.billing.Standing.Stage.DUNNING;
import static dev.parvi.samples.billing.Standing.Stage.PAUSED;
import static dev.parvi.samples.billing.Standing.Stage.STOPPED;
import static dev.parvi.samples.billing.Standing.Stage.UNPAID;

import com.google.protobuf.Timestamp;
import dev.parvi.entity.Limit;
import dev.parvi.entity.Retry;
import dev.parvi.entity.Settings;
import dev.parvi.process.ProcessContext;
import java.time.Duration;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneOffset;

/** Each run takes one signal or makes one charge. */
public final class Subscription extends SubscriptionProcess {
    static final Limit PROVIDER = Limit.named("provider").atOnce(5).perSecond(20);

    private final Provider provider;

    public Subscription(Settings settings) {
        this(Provider.at(settings.uri("provider.url")));
    }

    Subscription(Provider provider) {
        this.provider = provider;
    }

    @Override
    protected Standing run(Contract contract, ProcessContext process) {
        var due = Instant.ofEpochSecond(contract.getDue().getSeconds());
        var attempt = due.plus(Duration.ofDays(3L * contract.getDeclines()));
        var stage = contract.getPaused() ? PAUSED : contract.getDeclines() > 0 ? DUNNING : ACTIVE;
        show(stage, Standing.newBuilder().setNextCharge(at(attempt)), process);

        process.onFailure(() -> show(STOPPED, Standing.newBuilder(), process));
        var time = process.until(stage == PAUSED ? Instant.MAX : attempt);
        var first = process.first(ON_UPGRADE, ON_REPLACE_CARD, ON_PAUSE, ON_RESUME, ON_STOP, time);
        var next = contract.toBuilder();
        if (first.is(ON_STOP)) return show(STOPPED, Standing.newBuilder(), process);
        if (first.is(ON_PAUSE) || first.is(ON_RESUME)) next.setPaused(first.is(ON_PAUSE));
        var skipsPeriods = stage == PAUSED && contract.getDeclines() == 0 && due.isBefore(process.now());
        if (first.is(ON_RESUME) && skipsPeriods) next.setDue(at(process.now()));
        if (first.value() instanceof Choice choice) next.setPlan(choice.getPlan());
        if (first.value() instanceof Card card) next.setCard(card);
        if (first.is(time) && contract.getDeclines() >= 4) return show(UNPAID, Standing.newBuilder(), process);
        var isUrgent = first.is(ON_REPLACE_CARD) && stage == DUNNING;
        if (!first.is(time) && !isUrgent) return process.continueWith(next.build());

        var isPaid = charge(next.build(), due, isUrgent ? PROVIDER.urgent() : PROVIDER, process);
        if (isPaid) next.clearDeclines().setDue(at(due.plus(Duration.ofDays(30))));
        else next.setDeclines(contract.getDeclines() + 1);
        return process.continueWith(next.build());
    }

    private boolean charge(Contract contract, Instant due, Limit limit, ProcessContext process) {
        var plan = contract.getPlan();
        var card = contract.getCard().getToken();
        var cents = process.isAfter("tax") ? plan.getCents() * 120 / 100 : plan.getCents();
        var retry = Retry.forever().limitedBy(limit);
        ProcessContext.Step<String> charge = key -> provider.post(key, "charge", card, cents);
        ProcessContext.Undo<String> revoke = step -> provider.post(step.undoKey(), "revoke", step.key());
        var answer = process.step("charge", due, String.class, retry, charge, revoke);
        // A webhook only shortens the wait, so it may be lost, late or repeated.
        for (var pass = 1; answer.startsWith("pending-"); pass++) {
            var pending = answer;
            awaitSettle(process, Duration.ofHours(1));
            answer = process.step("ask", pass, String.class, retry, key -> provider.post(key, "ask", pending));
        }
        if (!answer.equals("paid")) {
            process.step("mail", key -> provider.post(key, "mail", process.id()));
            return false;
        }
        var month = YearMonth.from(due.atZone(ZoneOffset.UTC)).toString();
        var bill = Bill.newBuilder().setMonth(month).setPlan(plan.getName());
        var invoices = InvoiceClient.blocking(process);
        invoices.issue(process.id() + "@" + due, bill.setCents(cents).build());
        process.onFailure(
                () -> invoices.issue(process.id() + "@" + due, bill.setCents(0).build()));
        return true;
    }

    private static Standing show(Standing.Stage stage, Standing.Builder standing, ProcessContext process) {
        process.status(standing.setStage(stage).build());
        return standing.build();
    }

    private static Timestamp at(Instant time) {
        return Timestamp.newBuilder().setSeconds(time.getEpochSecond()).build();
    }
}
