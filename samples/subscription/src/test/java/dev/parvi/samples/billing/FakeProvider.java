package dev.parvi.samples.billing;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A provider in memory that honours keys. The token of a card determines what happens to its charges. */
final class FakeProvider implements Provider {
    private static final String NO_ANSWER = "";

    final List<String> operations = new ArrayList<>();
    final Set<String> failingOperations = new HashSet<>();

    private final Map<String, String> answers = new HashMap<>();
    private final Map<String, String> payments = new LinkedHashMap<>();

    /** Returns the payments that are not refunded, such as {@code 1200/basic}, in their order. */
    List<String> ledger() {
        return List.copyOf(payments.values());
    }

    @Override
    public String post(String key, String operation, Object... arguments) throws IOException {
        operations.add(operation);
        if (failingOperations.contains(operation)) throw new IOException("the provider is down");
        var subject = arguments[0].toString();
        return switch (operation) {
            case "charge" -> onCharge(key, subject, arguments[1] + "/" + arguments[2]);
            case "ask" -> subject.equals("pending-slow") ? "paid" : subject;
            case "revoke" -> onRevoke(subject);
            default -> "done";
        };
    }

    private String onCharge(String key, String card, String price) throws IOException {
        // Like real providers, it does not record the key of a request that fails its validation.
        if (card.equals("invalid")) return "declined";
        var answer = answers.computeIfAbsent(key, first -> execute(key, card, price));
        if (answer.equals(NO_ANSWER)) throw new IOException("the answer is lost");
        return answer;
    }

    private String execute(String key, String card, String price) {
        if (card.equals("bad")) return "declined";
        payments.put(key, price);
        return switch (card) {
            case "slow", "undecided" -> "pending-" + card;
            case "unanswered" -> NO_ANSWER;
            default -> "paid/" + price;
        };
    }

    private String onRevoke(String key) {
        payments.remove(key);
        var answer = answers.getOrDefault(key, "unused");
        if (!answer.equals("declined") && !answer.equals(NO_ANSWER)) answers.put(key, "revoked");
        return "done";
    }
}
