package dev.parvi.persistence.cassandra.timers;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Statement;
import dev.parvi.core.timers.Schedule.Excerpt;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.AppendResult;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.TimerStore;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.history.WritePermit;
import dev.parvi.persistence.cassandra.timers.OpenTimes.Place;
import dev.parvi.persistence.cassandra.timers.TimerReads.Purpose;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores timers with plain writes, whose timestamps grow with the revisions of the entity and of the owner. The changes of a worker that was
 * replaced are therefore harmless even if they arrive late: the new worker makes the same changes, and these win.
 *
 * <p>Reads begin at a {@linkplain OpenTimes limit}, so that they need not skip all deleted rows. A late write of a replaced worker can land
 * before that limit, above all if a clock that is far ahead has moved it. No timer depends on the limit, therefore: a sweep regularly reads
 * the times before it in the background, and lowers it to the first timer that it finds.
 */
public final class Timers implements TimerStore {

    private final Requests requests;
    private final TimerCql cql;
    private final Function<Append, CompletableFuture<AppendResult>> append;
    private final LongSupplier nanos;
    private final WritePermit permit;
    private final TimerSweep sweep;
    private final TimerReads reads;
    private final TimerCleaning cleaning;
    private final Map<String, CompletableFuture<OpenTimes>> openTimes = new ConcurrentHashMap<>();

    public Timers(
            Requests requests,
            TimerCql cql,
            Function<Append, CompletableFuture<AppendResult>> append,
            WritePermit permit) {
        this.sweep = new TimerSweep(requests.host());
        this.reads = new TimerReads(requests, cql);
        this.cleaning = new TimerCleaning(reads, requests.host());
        this.permit = permit;
        this.requests = requests;
        this.cql = cql;
        this.append = append;
        this.nanos = requests.host().clocks().nanos();
    }

    @Override
    public CompletableFuture<AppendResult> change(Append events, List<Change> changes) {
        var owner = events.entity();
        return append.apply(events).thenCompose(result -> {
            if (!(result instanceof Appended)) return CompletableFuture.completedFuture(result);
            return openTimes(owner)
                    .thenCompose(open -> change(owner, open, lastOf(changes), events.lastRevision()))
                    .thenApply(changed -> result);
        });
    }

    /** Leaves out what a later revision replaces. Changes run concurrently, so that one would not find the row by time that it must delete. */
    private static List<Change> lastOf(List<Change> changes) {
        var last = changes.stream()
                .collect(Collectors.toMap(each -> List.of(each.entity(), each.name()), Change::revision, Math::max));
        return changes.stream()
                .filter(each -> Stream.of(each.name(), Change.ALL)
                        .allMatch(name -> last.getOrDefault(List.of(each.entity(), name), 0L) <= each.revision()))
                .toList();
    }

    private CompletableFuture<?> change(String owner, OpenTimes open, List<Change> changes, long number) {
        var first = changes.stream()
                .filter(change -> !change.isCancellation())
                .mapToLong(Change::timeMillis)
                .min();
        if (first.isEmpty()) return Requests.forEach(changes, change -> change(owner, change, number));
        var time = first.getAsLong();
        return open.begin(time, number)
                .map(limit -> requests.send(cql.moveDone(owner, limit)).thenAccept(stored -> open.onStored(limit)))
                .orElseGet(() -> CompletableFuture.completedFuture(null))
                .thenCompose(ready -> Requests.forEach(changes, change -> change(owner, change, number)))
                .whenComplete((changed, failure) -> open.end(time));
    }

    /** Deletes the rows by time of the replaced timers last. An event may be delivered again, so the rows of its own revision stay. */
    private CompletableFuture<?> change(String owner, Change change, long number) {
        var before = change.name().equals(Change.ALL)
                ? reads.of(owner, change.entity())
                : reads.find(owner, change.entity(), change.name())
                        .thenApply(found -> found.stream().toList());
        return before.thenCompose(timers -> write(owner, change, number)
                .thenCompose(written -> mayBeHidden(change, timers) ? reveal(owner, change.timer()) : Futures.done())
                .thenCompose(written -> Requests.forEach(
                        timers.stream()
                                .filter(timer -> timer.revision() < change.revision())
                                .toList(),
                        replaced -> requests.send(cql.removeTime(owner, replaced)))));
    }

    /** With other code, an earlier delivery of the same event may have withdrawn or moved the timer, and its row may have been deleted since. */
    private static boolean mayBeHidden(Change change, List<Timer> before) {
        return !change.isCancellation()
                && before.stream()
                        .allMatch(timer ->
                                timer.revision() == change.revision() && timer.timeMillis() != change.timeMillis());
    }

    private CompletableFuture<Void> reveal(String owner, Timer timer) {
        return reads.hasTime(owner, timer)
                .thenCompose(isDue -> isDue
                        ? Futures.done()
                        : reads.find(owner, timer.entity(), timer.name())
                                .thenCompose(stored -> stored.equals(Optional.of(timer))
                                        ? addFirstFreeTime(owner, timer)
                                        : Futures.done()));
    }

    private CompletableFuture<?> write(String owner, Change change, long number) {
        if (change.name().equals(Change.ALL))
            return requests.send(cql.cancelAll(owner, change.entity(), change.revision()));
        if (change.isCancellation())
            return requests.send(cql.cancel(owner, change.entity(), change.name(), change.revision(), number));
        var timer = change.timer();
        // A row by time without a timer would be taken for an old one and deleted, so the timer is stored first.
        return send(cql.set(owner, timer, number), cql.addTime(owner, timer));
    }

    /** The deletion of a row by time hides every later write of that row, so the timer gets the first time that was not deleted. */
    @Override
    public CompletableFuture<Void> revive(String owner, Timer timer) {
        return reads.hasTime(owner, timer)
                .thenCompose(isDue -> isDue ? CompletableFuture.completedFuture(null) : addFirstFreeTime(owner, timer));
    }

    private CompletableFuture<Void> addFirstFreeTime(String owner, Timer timer) {
        return requests.send(cql.addTime(owner, timer))
                .thenCompose(added -> reads.hasTime(owner, timer))
                .thenCompose(isDue -> isDue
                        ? CompletableFuture.completedFuture(null)
                        : addFirstFreeTime(owner, timer.at(timer.timeMillis() + 1)));
    }

    /** The other process may have moved the limit. */
    @Override
    public void recover(String owner) {
        openTimes.remove(owner);
    }

    @Override
    public CompletableFuture<List<Timer>> due(String owner, long untilMillis, int max) {
        return openTimes(owner).thenCompose(open -> {
            var reading = open.read();
            if (open.beginSweep(nanos.getAsLong())) {
                sweep(owner, open, Math.min(reading.from.millis(), untilMillis));
                cleaning.start(owner, untilMillis);
            }
            return due(owner, reading.from, untilMillis, max, Purpose.SENDING).thenCompose(found -> {
                var first = found.isEmpty() ? Place.before(untilMillis) : Place.of(found.get(0));
                return open.advance(reading, first)
                        .map(limit -> requests.send(cql.moveDone(owner, limit)).thenApply(moved -> found))
                        .orElseGet(() -> CompletableFuture.completedFuture(found));
            });
        });
    }

    @Override
    public CompletableFuture<List<Timer>> between(String owner, long fromMillis, long untilMillis, int max) {
        return due(owner, Place.before(fromMillis), untilMillis, max, Purpose.SENDING);
    }

    private void sweep(String owner, OpenTimes open, long endMillis) {
        var unused = sweep.first((from, until) -> due(owner, Place.before(from), until, 1, Purpose.SENDING), endMillis)
                .thenAccept(found -> found.forEach(timer -> open.lower(timer.timeMillis())))
                .whenComplete((done, closed) -> open.endSweep());
    }

    private CompletableFuture<List<Timer>> due(String owner, Place from, long untilMillis, int max, Purpose purpose) {
        return reads.byTime(owner, from, untilMillis, max, purpose).thenApply(Excerpt::timers);
    }

    @Override
    public CompletableFuture<List<Timer>> page(String owner, @Nullable Timer after, int max) {
        return due(owner, after == null ? Place.before(0) : Place.behind(after), Long.MAX_VALUE, max, Purpose.COPYING);
    }

    @Override
    public CompletableFuture<Excerpt> peek(String owner, @Nullable Timer after, int max) {
        var from = after == null
                ? storedLimit(owner)
                        .thenApply(limit -> Place.before(
                                Math.min(limit, requests.host().clocks().now().millis())))
                : CompletableFuture.completedFuture(Place.behind(after));
        return from.thenCompose(place -> reads.byTime(owner, place, Long.MAX_VALUE, max, Purpose.CHECKING));
    }

    @Override
    public CompletableFuture<Excerpt> earliest(String owner, int max) {
        return peek(owner, null, max);
    }

    @Override
    public CompletableFuture<List<Timer>> of(String owner, String entity) {
        return reads.of(owner, entity);
    }

    @Override
    public CompletableFuture<Void> remove(String owner, List<Timer> done) {
        return permit.check(owner)
                .thenCompose(permitted -> Requests.forEach(
                        done,
                        timer -> send(
                                cql.cancel(owner, timer.entity(), timer.name(), timer.revision(), TimerCql.LAST),
                                cql.removeTime(owner, timer))))
                .thenApply(removed -> null);
    }

    @Override
    public CompletableFuture<Void> postpone(String owner, List<Postponement> later) {
        return permit.check(owner)
                .thenCompose(permitted -> openTimes(owner))
                .thenCompose(open -> Requests.forEach(later, each -> postpone(owner, open, each)))
                .thenApply(postponed -> null);
    }

    private CompletableFuture<?> postpone(String owner, OpenTimes open, Postponement later) {
        var time = later.untilMillis();
        // After the clock was set back, the timer is not due any more, and an earlier row could be before the limit.
        if (time <= later.timer().timeMillis()) return CompletableFuture.completedFuture(null);
        open.begin(time);
        return send(cql.addTime(owner, later.timer().at(time)), cql.removeTime(owner, later.timer()))
                .whenComplete((postponed, failure) -> open.end(time));
    }

    private CompletableFuture<AsyncResultSet> send(Statement<?> first, Statement<?> second) {
        return requests.send(first).thenCompose(done -> requests.send(second));
    }

    private CompletableFuture<OpenTimes> openTimes(String owner) {
        var known = openTimes.computeIfAbsent(owner, id -> storedLimit(id).thenApply(OpenTimes::new));
        if (known.isCompletedExceptionally()) openTimes.remove(owner, known);
        return known;
    }

    private CompletableFuture<Long> storedLimit(String owner) {
        return requests.send(cql.findDone(owner)).thenApply(rows -> {
            var row = rows.one();
            return row == null ? 0 : row.getLong("done");
        });
    }
}
