package dev.parvi.persistence.postgres;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The setting {@code synchronous_standby_names}.
 *
 * @param needed how many of the standbys confirm each commit
 * @param names in lower case, as the server compares them
 */
record StandbyNames(int needed, List<String> names) {
    private static final Pattern COUNTED = Pattern.compile("(?s)(?:any|first)?\\s*(\\d+)\\s*\\((.*)\\)");
    private static final Pattern NAME = Pattern.compile("\"((?:[^\"]|\"\")*)\"|[^\\s,]+");

    static StandbyNames parse(String setting) {
        var text = setting.strip().toLowerCase(Locale.ROOT);
        var counted = COUNTED.matcher(text);
        var names = NAME.matcher(counted.matches() ? counted.group(2) : text)
                .results()
                .map(name ->
                        name.group(1) == null ? name.group() : name.group(1).replace("\"\"", "\""))
                .toList();
        return new StandbyNames(counted.matches() ? Integer.parseInt(counted.group(1)) : 1, names);
    }
}
