package dev.parvi.http.streams;

import com.google.protobuf.Message;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.util.EntityName;
import dev.parvi.http.admission.ReadQueue;
import dev.parvi.http.admission.SharedBudget;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Serves events as pages and as {@code text/event-stream} streams, as defined by the HTML standard. A stream contains every event after a
 * revision once and in order, even if the entity moves to another node, because events are read from the journal.
 */
public final class EventStreams {
    private static final Duration RETRY = Duration.ofSeconds(1);
    /** The reconnection time when this node leaves the cluster; other nodes already serve its streams. */
    private static final Duration RETRY_ELSEWHERE = Duration.ofMillis(200);

    /** Well within the time limit of a request, so that the client gets the cursor that was reached. */
    private static final Duration SEARCH_MAX = Duration.ofSeconds(1);

    private static final int FEED_PAGE = 200;

    private final EntityHistory history;
    private final StreamSettings settings;
    private final EventText text;
    private final Executor executor;
    private final Map<String, Follower> followers = new HashMap<>();
    private final StreamPlaces places;
    private final SharedBudget unsent;
    private final ReadQueue queue;
    private volatile boolean isOver;
    private final SharedKillSwitch ending = KillSwitches.shared("live-values");

    /**
     * @param json writes the public part of an event as a JSON value on one line; further members may follow it
     * @param quoted writes a string as JSON, including the quotes
     * @param executor runs the work between requests
     */
    public EventStreams(
            EntityHistory history,
            StreamSettings settings,
            long unsentBytesMax,
            Function<Message, byte[]> json,
            Function<String, byte[]> quoted,
            Executor executor) {
        this.executor = executor;
        this.places = new StreamPlaces(settings.streamsMax());
        this.unsent = new SharedBudget(unsentBytesMax);
        this.queue = new ReadQueue(executor);
        this.history = history;
        this.settings = settings;
        this.text = new EventText(json, quoted);
    }

    /** Returns a page of events as JSON, with the cursor of the next page. Fails like {@link EntityHistory}. */
    public CompletableFuture<byte[]> page(HistoryQuery query) {
        var max = Math.min(query.limit(), settings.pageMax());
        if (query.isFeed())
            return cursorOf(query)
                    .thenCompose(cursor -> search(query.type(), cursor, max, System.nanoTime() + SEARCH_MAX.toNanos()))
                    .thenApply(changes -> text.page(changes.events(), changes.next(), true, isGap(changes)));
        return read(query, max).thenApply(events -> {
            var last = events.isEmpty()
                    ? query.after()
                    : events.get(events.size() - 1).revision();
            return text.page(events, Long.toString(last), false, false);
        });
    }

    private CompletableFuture<List<EntityHistory.PastEvent>> read(HistoryQuery query, int max) {
        return history.read(query.type(), query.id(), query.after(), max)
                .thenApply(events -> HistoryGap.requireNone(query.after(), events));
    }

    /** Skips the parts of the feed that have only events of other types. */
    private CompletableFuture<EntityHistory.Changes> search(
            EntityType<?, ?> type, String cursor, int max, long endNanos) {
        return history.changes(type, cursor, max)
                .thenComposeAsync(
                        changes -> isGap(changes) && System.nanoTime() - endNanos < 0
                                ? search(type, changes.next(), max, endNanos)
                                : CompletableFuture.completedFuture(changes),
                        executor);
    }

    private static boolean isGap(EntityHistory.Changes changes) {
        return changes.events().isEmpty() && !changes.isLast();
    }

    /**
     * Returns the query to {@linkplain #follow(Object, HistoryQuery) follow} if a stream can start; fails like {@link #page}. Its cursor is fixed, so a
     * client that sees the stream open and then sends a command gets the event.
     */
    public CompletableFuture<HistoryQuery> prepare(HistoryQuery query) {
        if (query.isFeed())
            return cursorOf(query)
                    .thenCompose(cursor ->
                            history.changes(query.type(), cursor, 1).thenApply(changes -> query.withCursor(cursor)));
        var mayHaveGap = query.after() > 0 && query.type().retention().isDeclared();
        return mayHaveGap ? read(query, 1).thenApply(events -> query) : CompletableFuture.completedFuture(query);
    }

    private CompletableFuture<String> cursorOf(HistoryQuery query) {
        return query.beginsNow() ? history.changesEnd() : CompletableFuture.completedFuture(query.cursor());
    }

    /** Returns whether the node accepts another stream of this caller. */
    public boolean hasCapacity(Object caller) {
        return !isOver && places.hasRoom(caller);
    }

    /** Returns the number of open streams. */
    int open() {
        return places.size();
    }

    /** Streams the existing events, then new ones. */
    public Source<ByteString, NotUsed> follow(Object caller, HistoryQuery query) {
        return query.isFeed()
                ? follow(caller, query.type(), query.cursor())
                : follow(caller, query.type(), query.id(), query.after(), ByteString.emptyByteString());
    }

    /**
     * Streams a snapshot of an entity, the existing events after its revision, then new ones.
     *
     * @param reply the reply of the default query at this revision as a JSON value on one line; further members may follow it
     */
    public Source<ByteString, NotUsed> follow(Object caller, HistoryQuery query, long revision, byte[] reply) {
        return follow(caller, query.type(), query.id(), revision, EventText.snapshot(revision, reply));
    }

    /** Streams the events of an entity after a revision, then new ones. */
    private Source<ByteString, NotUsed> follow(
            Object caller, EntityType<?, ?> type, String id, long after, ByteString snapshot) {
        // The snapshot is released when it is sent, because the stream can stay open for a long time.
        var first = new AtomicReference<>(snapshot);
        return stream(caller, "", () -> {
            var follower = enter(type, id);
            var reads = new StreamReads(queue);
            var frames = Source.unfoldAsync(after, last -> {
                var opening = first.getAndSet(ByteString.emptyByteString());
                return opening.isEmpty()
                        ? reads.cancelAtClose(follower.next(last, reads).thenApply(next -> chunk(last, next)))
                        : CompletableFuture.completedFuture(Optional.of(Pair.create(last, opening)));
            });
            return new Opened(frames, () -> {
                reads.close();
                leave(type, id, follower);
            });
        });
    }

    /** Streams the events of all entities of a type after a cursor, then new ones. */
    private Source<ByteString, NotUsed> follow(Object caller, EntityType<?, ?> type, String cursor) {
        return stream(caller, cursor, () -> {
            var reads = new StreamReads(queue);
            return new Opened(
                    Source.unfoldAsync(cursor, last -> reads.cancelAtClose(nextChanges(type, last, reads))),
                    reads::close);
        });
    }

    /** Makes frames one of the streams of this node, which stays open until that ends them. */
    public Source<ByteString, NotUsed> untilEnd(Object caller, Source<ByteString, NotUsed> frames) {
        return stream(caller, "", () -> endless(frames));
    }

    /** Like {@link #untilEnd(Object, Source)}, for other messages than server-sent events. */
    public Source<ByteString, NotUsed> untilEnd(
            Object caller, Source<ByteString, NotUsed> messages, ByteString heartbeat) {
        return counted(caller, () -> endless(messages)).keepAlive(settings.heartbeat(), () -> heartbeat);
    }

    private Opened endless(Source<ByteString, NotUsed> frames) {
        return new Opened(frames.concat(Source.<ByteString>never()).via(ending.flow()), () -> {});
    }

    /** Bounds the memory that the client keeps by not reading. It must be the last stage of a stream. */
    public Source<ByteString, NotUsed> bounded(Object caller, Source<ByteString, NotUsed> frames) {
        return frames.via(new UnsentChunks(unsent, caller));
    }

    /** Returns false for a part of a stream that has no event. */
    public static boolean hasData(ByteString frame) {
        return EventText.hasData(frame);
    }

    /** Ends all streams. Clients reconnect soon, to another node. */
    public void end() {
        isOver = true;
        ending.shutdown();
        synchronized (followers) {
            followers.values().forEach(Follower::end);
        }
    }

    private Source<ByteString, NotUsed> counted(Object caller, Opening opening) {
        return Source.lazySource(() -> {
                    var displaced = KillSwitches.shared("stream");
                    Runnable displace = displaced::shutdown;
                    places.enter(caller, displace);
                    var opened = opening.open();
                    return opened.frames.via(displaced.flow()).watchTermination((nothing, done) -> {
                        done.whenCompleteAsync(
                                (end, failure) -> {
                                    places.leave(caller, displace);
                                    opened.onEnd.run();
                                },
                                Runnable::run);
                        return nothing;
                    });
                })
                .mapMaterializedValue(any -> NotUsed.getInstance());
    }

    private Source<ByteString, NotUsed> stream(Object caller, String cursor, Opening opening) {
        return Source.single(EventText.retry(RETRY.toMillis(), cursor))
                .concatLazy(counted(caller, opening))
                .concatLazy(Source.single(EventText.retry(RETRY_ELSEWHERE.toMillis())))
                .keepAlive(settings.heartbeat(), EventText::heartbeat);
    }

    /** A stream ends before a gap. Its client connects again, and gets the reason then. */
    private static Optional<Pair<Long, ByteString>> chunk(long after, List<Follower.Frame> frames) {
        if (frames.isEmpty() || after > 0 && frames.get(0).followsRemoved()) return Optional.empty();
        var bytes = ByteString.emptyByteString();
        for (var frame : frames) bytes = bytes.concat(frame.bytes());
        return Optional.of(Pair.create(frames.get(frames.size() - 1).revision(), bytes));
    }

    /** Returns the next page with events. Empty pages are skipped. */
    private CompletableFuture<Optional<Pair<String, ByteString>>> nextChanges(
            EntityType<?, ?> type, String cursor, StreamReads reads) {
        if (isOver) return CompletableFuture.completedFuture(Optional.empty());
        return reads.run(() -> history.changes(type, cursor, FEED_PAGE)).thenCompose(changes -> {
            if (!changes.events().isEmpty())
                return CompletableFuture.completedFuture(
                        Optional.of(Pair.create(changes.next(), text.frames(changes.events(), changes.next()))));
            var pause = changes.isLast() ? settings.poll() : Duration.ZERO;
            return CompletableFuture.runAsync(
                            () -> {},
                            CompletableFuture.delayedExecutor(pause.toMillis(), TimeUnit.MILLISECONDS, executor))
                    .thenCompose(paused -> nextChanges(type, changes.next(), reads));
        });
    }

    private Follower enter(EntityType<?, ?> type, String id) {
        synchronized (followers) {
            var follower =
                    followers.computeIfAbsent(name(type, id), name -> new Follower(history, text, type, id, executor));
            follower.enter();
            if (isOver) follower.end();
            return follower;
        }
    }

    private void leave(EntityType<?, ?> type, String id, Follower follower) {
        synchronized (followers) {
            if (follower.leave()) followers.remove(name(type, id));
        }
    }

    private static String name(EntityType<?, ?> type, String id) {
        return new EntityName(type.name(), id).text();
    }

    private interface Opening {
        Opened open();
    }

    /** The frames of one stream, and an action that runs when it ends. */
    private record Opened(Source<ByteString, NotUsed> frames, Runnable onEnd) {}
}
