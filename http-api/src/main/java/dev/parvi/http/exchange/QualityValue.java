package dev.parvi.http.exchange;

import dev.parvi.http.json.Text;
import java.util.Locale;

/** Parses quality values: the {@code q} parameter of RFC 9110. */
public final class QualityValue {
    private static final int WHOLE = 1000;

    private QualityValue() {}

    /** Returns the quality value of a name in a list of ranges, in thousandths, or 0 if the list does not contain the name. */
    static int named(String ranges, String name) {
        for (var range : ranges.split(",", -1)) {
            var parts = range.split(";", 2);
            if (parts[0].strip().equalsIgnoreCase(name)) return parts.length == 1 ? WHOLE : of(parts[1]);
        }
        return 0;
    }

    /** Parses {@code q=0.7} and returns it in thousandths. An invalid or missing value counts as 1. */
    public static int of(String parameters) {
        for (var parameter : parameters.split(";", -1)) {
            var text = parameter.strip().toLowerCase(Locale.ROOT);
            if (!text.startsWith("q=") || text.length() > 7) continue;
            var thousandths = 0;
            var unit = WHOLE;
            for (var i = 2; i < text.length(); i++) {
                var c = text.charAt(i);
                if (c == '.') continue;
                if (!Text.isDigit(c)) return WHOLE;
                thousandths += (c - '0') * unit;
                unit /= 10;
            }
            return Math.min(thousandths, WHOLE);
        }
        return WHOLE;
    }
}
