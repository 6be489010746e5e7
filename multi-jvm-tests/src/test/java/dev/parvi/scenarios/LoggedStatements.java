package dev.parvi.scenarios;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Counts the statements in the log of a PostgreSQL server with {@code log_statement = all}. */
final class LoggedStatements {
    private static final Pattern ENTRY = Pattern.compile("(?m)^.*?\\[(\\d+)] LOG:  (?=execute |statement: )[^:]*: ");
    private static final Pattern PARAMETERS = Pattern.compile("(?mi)^.* DETAIL:  parameters: ");

    /** The first part of a log's name: {@code account} or {@code .roster}, for example. */
    private static final Pattern LOG = Pattern.compile("(?<=['{,\"])(?:\\.[a-z-]+|[a-z-]+(?=/))");

    /** Such a statement reads the log whose number the previous one of its session has looked up. */
    private static final Pattern BY_NUMBER = Pattern.compile("^SELECT .* WHERE entity = \\$1 ");

    /** The number of the feed's shared queries depends on time, and that of the others on the driver. Appends have the same cast as the feed. */
    private static final Pattern IGNORED = Pattern.compile("^(?!.*INSERT INTO event).*::text::bigint|^BEGIN|^COMMIT");

    private LoggedStatements() {}

    /** A kind is the text of a statement, and the kinds of logs that its parameters name. */
    static Map<String, Long> byKind(String log) {
        var counts = new TreeMap<String, Long>();
        var sessions = ENTRY.matcher(log).results().map(entry -> entry.group(1)).toList();
        var entries = ENTRY.split(log, -1);
        var logsOfSession = new HashMap<String, List<String>>();
        for (var n = 1; n < entries.length; n++) {
            var parts = PARAMETERS.split(entries[n], 2);
            var text = parts[0].strip().replaceAll("\\s+", " ");
            var logs = LOG.matcher(parts.length == 2 ? parts[1] : "").results().map(MatchResult::group);
            if (IGNORED.matcher(text).find()) continue;
            var session = sessions.get(n - 1);
            if (!BY_NUMBER.matcher(text).find())
                logsOfSession.put(session, logs.distinct().sorted().toList());
            counts.merge(logsOfSession.get(session) + " " + text, 1L, Long::sum);
        }
        return counts;
    }
}
