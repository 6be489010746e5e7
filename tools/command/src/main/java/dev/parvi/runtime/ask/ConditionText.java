package dev.parvi.runtime.ask;

import dev.parvi.protobuf.Condition;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.Locale;

/** Formats a condition as text. */
final class ConditionText {
    private ConditionText() {}

    static void print(Condition condition, Instant now, PrintWriter out) {
        var severity = condition.getSeverity().name().toLowerCase(Locale.ROOT);
        var age = condition.hasSince() ? ", for " + TextFormats.age(condition.getSince(), now) : "";
        out.println(printable(condition.getName() + ": " + condition.getWhat() + " (" + severity + age + ")"));
        out.println(printable("    " + condition.getRemedy()));
    }

    /** Ids and the messages of exceptions may contain commands for a terminal. */
    private static String printable(String line) {
        return line.replaceAll("[\\p{Cc}\\p{Cf}]", "?");
    }
}
