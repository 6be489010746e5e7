package dev.parvi.testkit.history;

import java.util.Locale;

/** Formats times as seconds since the history began. */
final class HistoryTimes {
    private HistoryTimes() {}

    static String text(long nanos) {
        return String.format(Locale.ROOT, "%.6f s", nanos / 1e9);
    }
}
