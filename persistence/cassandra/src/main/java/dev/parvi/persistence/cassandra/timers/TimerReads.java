package dev.parvi.persistence.cassandra.timers;

import com.datastax.oss.driver.api.core.DriverTimeoutException;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.servererrors.ReadTimeoutException;
import com.google.protobuf.ByteString;
import dev.parvi.core.timers.Schedule.Excerpt;
import dev.parvi.core.timers.Schedule.Timer;
import dev.parvi.entity.util.Failures;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.history.Histories;
import dev.parvi.persistence.cassandra.timers.OpenTimes.Place;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Reads timers. A row by time is only a candidate, and is compared with the timer that it names. */
final class TimerReads {
    /** A shorter period is not split, because its read has probably timed out for another reason. */
    private static final long SPLIT_MILLIS_MIN = 60_000;

    private static final long FIRST_PART_MILLIS_MAX = Duration.ofDays(32).toMillis();

    /** A bounded read ends after this many outdated rows. */
    private static final int PASSED_MAX = 100;

    private final Requests requests;
    private final TimerCql cql;

    enum Purpose {
        SENDING,
        /** Includes a timer that is postponed during the read, whose new row may be missed. */
        COPYING,
        /** Like a copy, but bounded. */
        CLEANING,
        /** Like a copy, but bounded, and deletes no outdated rows. */
        CHECKING;

        boolean isBounded() {
            return this == CLEANING || this == CHECKING;
        }
    }

    TimerReads(Requests requests, TimerCql cql) {
        this.requests = requests;
        this.cql = cql;
    }

    /** Reads a long period in parts if Cassandra cannot skip its deleted rows within the time limit of one request. */
    CompletableFuture<Excerpt> byTime(String owner, Place from, long untilMillis, int max, Purpose purpose) {
        return requests.send(cql.findTimes(owner, from, untilMillis, max))
                .thenCompose(new Search(owner, max, purpose)::add)
                .exceptionallyCompose(failure -> {
                    var cause = Failures.cause(failure);
                    var isLate = cause instanceof ReadTimeoutException || cause instanceof DriverTimeoutException;
                    return isLate && untilMillis - from.millis() >= SPLIT_MILLIS_MIN
                            ? inTwoParts(owner, from, untilMillis, max, purpose)
                            : CompletableFuture.failedFuture(failure);
                });
    }

    private CompletableFuture<Excerpt> inTwoParts(
            String owner, Place from, long untilMillis, int max, Purpose purpose) {
        // A period without an end has most of its rows in the next weeks.
        var soon = Math.max(from.millis(), requests.host().clocks().now().millis()) + FIRST_PART_MILLIS_MAX;
        var middle = Math.min(soon, from.millis() + (untilMillis - from.millis()) / 2);
        return byTime(owner, from, middle, max, purpose)
                .thenCompose(first -> first.end() != null
                        ? CompletableFuture.completedFuture(first)
                        : byTime(
                                        owner,
                                        Place.before(middle + 1),
                                        untilMillis,
                                        max - first.timers().size(),
                                        purpose)
                                .thenApply(second -> new Excerpt(
                                        Stream.concat(first.timers().stream(), second.timers().stream())
                                                .toList(),
                                        second.end())));
    }

    CompletableFuture<List<Timer>> of(String owner, String entity) {
        return requests.sendForAll(cql.findNames(owner, entity))
                .thenCompose(rows ->
                        Requests.forEach(rows, row -> find(owner, entity, String.valueOf(row.getString("name")))))
                .thenApply(found -> found.stream().flatMap(Optional::stream).toList());
    }

    CompletableFuture<Optional<Timer>> find(String owner, String entity, String name) {
        return requests.send(cql.find(owner, entity, name))
                .thenApply(rows -> Optional.ofNullable(rows.one())
                        .map(row -> new Timer(
                                entity,
                                name,
                                row.getLong("revision"),
                                row.getLong("time"),
                                Histories.bytes(row.getByteBuffer("command")))));
    }

    CompletableFuture<Boolean> hasTime(String owner, Timer timer) {
        return requests.send(cql.findTime(owner, timer)).thenApply(rows -> rows.one() != null);
    }

    private static Timer candidateOf(Row row) {
        return new Timer(
                String.valueOf(row.getString("entity")),
                String.valueOf(row.getString("name")),
                row.getLong("revision"),
                row.getLong("time"),
                ByteString.EMPTY);
    }

    /** Collects the timers from the pages of one statement. */
    private final class Search {
        private final String owner;
        private final int max;
        private final Purpose purpose;
        private final List<Timer> found = new ArrayList<>();
        private int rows;

        Search(String owner, int max, Purpose purpose) {
            this.owner = owner;
            this.max = max;
            this.purpose = purpose;
        }

        CompletableFuture<Excerpt> add(AsyncResultSet page) {
            var candidates = new ArrayList<Timer>();
            page.currentPage().forEach(row -> candidates.add(candidateOf(row)));
            rows += candidates.size();
            var checked = candidates.stream().map(this::current).toList();
            return CompletableFuture.allOf(checked.toArray(CompletableFuture[]::new))
                    .thenCompose(all -> {
                        checked.stream()
                                .flatMap(CompletableFuture::join)
                                .limit(max - found.size())
                                .forEach(found::add);
                        if (found.size() == max || !page.hasMorePages())
                            return CompletableFuture.completedFuture(Excerpt.of(found, max));
                        if (purpose.isBounded() && rows - found.size() >= PASSED_MAX)
                            return endAt(candidates.get(candidates.size() - 1));
                        return requests.nextPage(page).thenCompose(this::add);
                    });
        }

        /** The next read begins behind all revisions of this row, and a later one may be the current one. */
        private CompletableFuture<Excerpt> endAt(Timer last) {
            return find(owner, last.entity(), last.name()).thenApply(stored -> {
                stored.filter(timer -> timer.revision() > last.revision() && timer.timeMillis() <= last.timeMillis())
                        .map(timer -> timer.at(last.timeMillis()))
                        .filter(timer -> found.stream()
                                .noneMatch(each -> each.at(last.timeMillis()).equals(timer)))
                        .ifPresent(found::add);
                return new Excerpt(found, last);
            });
        }

        /**
         * Returns the timer of a row by time. Deletes the row if the timer was removed or set again, also by the same event for a later time.
         * The row itself is read again, because it may come from a replica that has missed a postponement.
         */
        private CompletableFuture<Stream<Timer>> current(Timer row) {
            var again = purpose == Purpose.SENDING ? hasTime(owner, row) : CompletableFuture.completedFuture(true);
            return find(owner, row.entity(), row.name())
                    .thenCompose(stored -> stored.filter(timer ->
                                    timer.revision() == row.revision() && timer.timeMillis() <= row.timeMillis())
                            .map(timer -> again.thenApply(
                                    exists -> Stream.ofNullable(exists ? timer.at(row.timeMillis()) : null)))
                            .orElseGet(() -> purpose == Purpose.CHECKING
                                    ? CompletableFuture.completedFuture(Stream.empty())
                                    : requests.send(cql.removeTime(owner, row)).thenApply(removed -> Stream.empty())));
        }
    }
}
