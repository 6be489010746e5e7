package dev.parvi.core.store;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.entity.util.Failures;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.RestoredBacklog;
import dev.parvi.protobuf.RevisionRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The events that a worker had not handled when its store was copied. The feed of the copy has another order, so they are listed in a log. The
 * worker's cursor passes through this list, and then continues in the feed after the copied events.
 */
public final class RestoredFeed {

    private static final String PREFIX = "backlog:";
    private static final char END = '|';
    private static final int RANGES_EACH = 200;
    private static final int PARALLEL = 25;

    private RestoredFeed() {}

    /** Returns the name of the log for a worker. */
    public static String logOf(PositionLog worker) {
        return DataKind.BACKLOGS.logOf(
                worker.name().substring(DataKind.POSITIONS.prefix().length()));
    }

    /** Returns the events of the log for these ranges. */
    public static List<EventRecord> entriesOf(List<RevisionRange> ranges) {
        var entries = new ArrayList<EventRecord>();
        for (var first = 0; first < ranges.size(); first += RANGES_EACH) {
            var part = ranges.subList(first, Math.min(ranges.size(), first + RANGES_EACH));
            entries.add(
                    Logs.event(RestoredBacklog.newBuilder().addAllRanges(part).build())
                            .build());
        }
        return entries;
    }

    /** Returns the cursor that reads these entries of the log, and then continues with the cursor of the store. */
    public static String cursorOf(String log, long firstEntry, long lastEntry, String then) {
        return new Cursor(log, firstEntry, lastEntry, 0, 0, then).toString();
    }

    static boolean owns(String cursor) {
        return cursor.startsWith(PREFIX);
    }

    /** @param slices fewer than those of the list if its worker was divided since */
    static CompletableFuture<DeliveryStore.Page> read(Logs logs, Slices slices, String cursor, int max) {
        var at = Cursor.parse(cursor);
        return logs.read(at.log, at.entry, at.entry, 1).thenCompose(found -> {
            if (found.isEmpty()) throw new DeliveryStore.CursorLost("the list of its restored events is missing");
            var ranges =
                    found.get(0).payload(RestoredBacklog.getDefaultInstance()).getRangesList();
            var reads = IntStream.range(at.range, Math.min(ranges.size(), at.range + Math.min(max, PARALLEL)))
                    .mapToObj(n -> slices.contains(ranges.get(n).getEntity())
                            ? read(logs, ranges.get(n), n == at.range ? at.revision : 0, max)
                            : CompletableFuture.completedFuture(List.<Logs.Entry>of()))
                    .toList();
            return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
                    .thenApply(done -> page(
                            at,
                            ranges,
                            reads.stream().map(CompletableFuture::join).toList(),
                            max));
        });
    }

    /** Returns an event without content in place of a damaged one. */
    private static CompletableFuture<List<Logs.Entry>> read(Logs logs, RevisionRange range, long next, int max) {
        var from = Math.max(next, range.getFirst());
        return logs.read(range.getEntity(), from, range.getLast(), max)
                .exceptionallyCompose(failure -> Failures.cause(failure) instanceof Logs.Damaged
                        ? CompletableFuture.completedFuture(
                                List.of(new Logs.Entry(range.getEntity(), from, EventRecord.getDefaultInstance())))
                        : CompletableFuture.failedFuture(failure));
    }

    private static DeliveryStore.Page page(
            Cursor at, List<RevisionRange> ranges, List<List<Logs.Entry>> read, int max) {
        var events = new ArrayList<Logs.Entry>();
        var range = at.range;
        var revision = 0L;
        for (var history : read) {
            var taken = history.subList(0, Math.min(history.size(), max - events.size()));
            events.addAll(taken);
            var last = taken.isEmpty()
                    ? Long.MAX_VALUE
                    : taken.get(taken.size() - 1).revision();
            if (last < ranges.get(range).getLast()) revision = last + 1;
            else range++;
            if (revision > 0 || events.size() == max) break;
        }
        var next = range < ranges.size()
                ? new Cursor(at.log, at.entry, at.lastEntry, range, revision, at.then)
                : new Cursor(at.log, at.entry + 1, at.lastEntry, 0, 0, at.then);
        var byDamage = events.stream()
                .collect(Collectors.partitioningBy(
                        event -> event.event().getType().isEmpty()));
        return new DeliveryStore.Page(
                byDamage.getOrDefault(false, List.of()),
                byDamage.getOrDefault(true, List.of()),
                next.toString(),
                false,
                0);
    }

    /** @param revision the next one of the range; 0 for its first */
    private record Cursor(String log, long entry, long lastEntry, int range, long revision, String then) {
        static Cursor parse(String text) {
            var end = text.indexOf(END);
            var parts = text.substring(PREFIX.length(), end).split(":", -1);
            return new Cursor(
                    new String(Base64.getUrlDecoder().decode(parts[0]), StandardCharsets.UTF_8),
                    Long.parseLong(parts[1]),
                    Long.parseLong(parts[2]),
                    Integer.parseInt(parts[3]),
                    Long.parseLong(parts[4]),
                    text.substring(end + 1));
        }

        @Override
        public String toString() {
            if (entry > lastEntry) return then;
            var name = Base64.getUrlEncoder().withoutPadding().encodeToString(log.getBytes(StandardCharsets.UTF_8));
            return PREFIX + name + ":" + entry + ":" + lastEntry + ":" + range + ":" + revision + END + then;
        }
    }
}
