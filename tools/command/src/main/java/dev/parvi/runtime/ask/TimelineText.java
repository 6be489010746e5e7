package dev.parvi.runtime.ask;

import dev.parvi.protobuf.Timeline;
import dev.parvi.protobuf.TimelineEntry;
import java.io.PrintWriter;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Formats the timeline of a process as a table. */
final class TimelineText {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneOffset.UTC);

    private TimelineText() {}

    static void print(String answer, PrintWriter out) {
        var timeline = Timeline.newBuilder();
        ManagementClient.read(answer, timeline);
        var rows = new ArrayList<>(List.of(List.of("time (UTC)", "entity", "what", "because of")));
        for (var entry : timeline.getEntriesList())
            rows.add(Stream.of(time(entry), place(entry), what(entry), cause(entry))
                    .map(cell -> cell.replaceAll("\\p{Cc}", "?"))
                    .toList());
        var format = IntStream.range(0, 3)
                .map(column -> rows.stream()
                        .mapToInt(row -> row.get(column).length())
                        .max()
                        .orElseThrow())
                .mapToObj(width -> "%-" + width + "s  ")
                .collect(Collectors.joining("", "", "%s"));
        rows.forEach(row ->
                out.println(String.format(Locale.ROOT, format, row.toArray()).stripTrailing()));
        if (timeline.getMore()) out.println("The process has more causes or effects than are shown.");
    }

    private static String time(TimelineEntry entry) {
        return entry.hasTime() ? TIME.format(TextFormats.instant(entry.getTime())) : "";
    }

    private static String place(TimelineEntry entry) {
        return entry.getEntity() + (entry.getRevision() == 0 ? "" : " #" + entry.getRevision());
    }

    private static String what(TimelineEntry entry) {
        var name = entry.getName();
        var detail = entry.getDetail();
        return switch (entry.getKind()) {
            case UNCHANGED -> name + ": no change";
            case REJECTED -> name + ": rejected with " + detail;
            case UNANSWERED -> "a command without an outcome";
            case REMOVED -> (entry.getName().isEmpty() ? "a command" : entry.getName()) + " whose outcome was removed";
            case SCHEDULED -> name + ": scheduled" + (detail.isEmpty() ? "" : ", every " + detail);
            case WITHDRAWN -> name + ": cancelled, replaced, or sent with its own key";
            case PURGED -> name + ": accepted, and purged with the entity";
            case STEP_DONE -> "step " + name + ": done";
            case STEP_FAILED -> "step " + name + ": failed with " + detail;
            case STEP_OPEN -> "step " + name + ": no result yet";
            case SKIPPED -> "skipped by an operator, after: " + detail;
            case HELD -> "the consumer has failed: " + detail;
            case EVENT, KIND_UNSPECIFIED, UNRECOGNIZED -> name;
        };
    }

    private static String cause(TimelineEntry entry) {
        return entry.getConsumer().isEmpty()
                ? entry.getCauseRecord()
                : entry.getCauseEntity() + " #" + entry.getCauseRevision() + ", by " + entry.getConsumer();
    }
}
