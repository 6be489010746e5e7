package dev.parvi.samples.billing;

import java.util.ArrayList;
import java.util.List;

/** A plain model of what a customer owes. It shares no code with the sample, and its times are hours since the start. */
final class Customer {
    final List<String> invoices = new ArrayList<>();

    private final List<String> outcomes;
    private int charges;
    private String card = "good";
    private String chosenPrice = "1200/basic";
    private String owedPrice = chosenPrice;
    private long paidUntil;
    private long noChargeBefore;
    private int declines;
    private boolean isPaused;
    private boolean isStopped;

    enum Action {
        WAIT,
        GOOD_CARD,
        BAD_CARD,
        UNANSWERED_CARD,
        BASIC,
        PRO,
        PAUSE,
        RESUME,
        WEBHOOK,
        STOP
    }

    /** @param outcomes for each charge so far, the price that was paid or the card that has failed. A restore does not take them back */
    Customer(List<String> outcomes) {
        this.outcomes = outcomes;
    }

    void act(Action action, long now) {
        switch (action) {
            case GOOD_CARD -> replaceCard("good");
            case BAD_CARD -> replaceCard("bad");
            case UNANSWERED_CARD -> replaceCard("unanswered");
            case BASIC -> choose("1200/basic", now);
            case PRO -> choose("2400/pro", now);
            case PAUSE -> isPaused = true;
            case RESUME -> resume(now);
            case STOP -> isStopped = true;
            case WAIT, WEBHOOK -> {}
        }
        while (isBilled() && nextCharge() <= now) charge(now);
    }

    private void replaceCard(String token) {
        card = token;
        noChargeBefore = 0;
    }

    private void choose(String price, long now) {
        chosenPrice = price;
        if (isPaused || now < paidUntil) owedPrice = price;
    }

    private void resume(long now) {
        if (isPaused) paidUntil = Math.max(paidUntil, now);
        isPaused = false;
    }

    private void charge(long now) {
        if (charges == outcomes.size()) outcomes.add(card.equals("good") ? owedPrice : card);
        var outcome = outcomes.get(charges++);
        switch (outcome) {
            case "unanswered" -> noChargeBefore = now + 1;
            case "bad" -> {
                declines++;
                noChargeBefore = now + 3 * 24;
            }
            default -> {
                invoices.add(outcome);
                paidUntil += 30 * 24;
                owedPrice = chosenPrice;
                declines = 0;
            }
        }
    }

    List<String> payments() {
        return outcomes.stream().filter(outcome -> outcome.contains("/")).toList();
    }

    long nextCharge() {
        return Math.max(paidUntil, noChargeBefore);
    }

    boolean isBilled() {
        return !isPaused && !hasEnded();
    }

    boolean hasEnded() {
        return isStopped || declines == 4;
    }

    Standing.Stage stage() {
        if (hasEnded()) return isStopped ? Standing.Stage.STOPPED : Standing.Stage.UNPAID;
        if (isPaused) return Standing.Stage.PAUSED;
        return declines > 0 ? Standing.Stage.DUNNING : Standing.Stage.ACTIVE;
    }
}
