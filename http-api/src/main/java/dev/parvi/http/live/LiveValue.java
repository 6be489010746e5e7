package dev.parvi.http.live;

import dev.parvi.entity.EntityType;
import dev.parvi.entity.util.Futures;
import dev.parvi.http.exchange.HttpProblem;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.json.JsonBytes;
import dev.parvi.protobuf.LiveUpdate;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** One value of a stream. */
public final class LiveValue {
    /** A value that may change without an event is read again after this time. */
    private static final Duration UNSTEADY_PAUSE = Duration.ofSeconds(2);

    private static final Shown NO_ROOM = new Shown(
            Shown.Kind.PROBLEM,
            ProblemKind.NOT_SERVING.code(),
            ByteString.fromArrayUnsafe(
                    HttpProblem.of(ProblemKind.NOT_SERVING, "this node keeps too many long live values")
                            .toJson()),
            0,
            false);

    private final Watches watches;
    private final Subject subject;
    private final Watch watch;
    private final Set<Object> keys = new HashSet<>();
    private volatile CompletableFuture<Void> change = Futures.done();
    private volatile boolean isClosed;
    private volatile long begunAt;
    private volatile long endedAt;

    private volatile @Nullable Shown last;
    private volatile boolean isSteady = true;
    private @Nullable ByteString kept;

    /**
     * What is watched.
     *
     * @param id empty if the value depends on all entities of the type
     * @param read returns the current value, and must not fail
     */
    public record Subject(
            String path, EntityType<?, ?> type, String id, Function<Reads, CompletableFuture<Shown>> read) {}

    /** Reads that other values may share. */
    public interface Reads {
        /** Values with equal keys must want the same result. */
        <T> CompletableFuture<T> shared(Object key, Supplier<CompletableFuture<T>> read);
    }

    /**
     * A value or a problem, as JSON on one line.
     *
     * @param outcome {@code ok}, or the code of the problem
     * @param revision 0 if it has none
     * @param isSteady whether it stays the same until the next event
     */
    public record Shown(Kind kind, String outcome, ByteString json, long revision, boolean isSteady) {
        public static Shown value(ByteString json, long revision, boolean isSteady) {
            return new Shown(Kind.VALUE, "ok", json, revision, isSteady);
        }

        /** What the JSON is. */
        public enum Kind {
            VALUE,
            PROBLEM,
            /** A problem that another attempt may not have. It does not replace a value. */
            DELAY
        }
    }

    /** What a stream shows for a path. */
    public record Update(String path, Shown shown) {
        /** Returns the message of gRPC and Connect. */
        public LiveUpdate toMessage() {
            var update = LiveUpdate.newBuilder().setWatch(path).setRevision(shown.revision);
            var json = shown.json.utf8String();
            return (shown.kind == Shown.Kind.VALUE ? update.setValue(json) : update.setProblem(json)).build();
        }

        /** Returns the server-sent event. */
        public ByteString toFrame() {
            var bytes = JsonBytes.object(body -> {
                body.writeStringField("watch", path);
                if (shown.revision > 0) {
                    body.writeStringField("revision", Long.toString(shown.revision));
                }
                body.writeFieldName(shown.kind == Shown.Kind.VALUE ? "value" : "problem");
                JsonBytes.writeRaw(body, shown.json.toArray());
            });
            return ByteString.fromString("data: ")
                    .concat(ByteString.fromArrayUnsafe(bytes))
                    .concat(ByteString.fromString("\n\n"));
        }
    }

    private LiveValue(Watches watches, Subject subject) {
        this.watches = watches;
        this.subject = subject;
        this.watch = watches.enter(subject.type, subject.id);
        this.endedAt = watch.tick();
    }

    /** Returns the current value, and then each other one that it has when the stream asks for more. */
    public static Source<Update, NotUsed> updates(Watches watches, Subject subject) {
        return Source.lazySource(() -> {
                    var value = new LiveValue(watches, subject);
                    return Source.unfoldAsync(
                                    value,
                                    same -> value.next()
                                            .thenApply(next -> next.map(update -> Pair.create(value, update))))
                            .watchTermination((nothing, done) ->
                                    done.whenCompleteAsync((end, failure) -> value.close(), Runnable::run));
                })
                .mapMaterializedValue(any -> NotUsed.getInstance());
    }

    private CompletableFuture<Optional<Update>> next() {
        var before = last;
        return Futures.repeat(() -> awaitChange()
                        .thenCompose(changed -> isClosed ? Futures.done() : read())
                        .thenApply(done -> !isClosed && last == before))
                .thenApply(done ->
                        Optional.ofNullable(isClosed ? null : last).map(shown -> new Update(subject.path, shown)));
    }

    private CompletableFuture<Void> awaitChange() {
        var next = watch.changeAfter(begunAt);
        change = next;
        if (isClosed) next.complete(null);
        if (!isSteady) {
            var unused = watches.pause(UNSTEADY_PAUSE).thenRun(() -> next.complete(null));
        }
        return next;
    }

    private CompletableFuture<Void> read() {

        var after = endedAt;
        begunAt = watch.tick();
        return subject.read
                .apply(new Reads() {
                    @Override
                    public <T> CompletableFuture<T> shared(Object key, Supplier<CompletableFuture<T>> read) {
                        hold(key);
                        return watch.read(key, after, read).thenApply(result -> {
                            endedAt = Math.max(endedAt, result.endedAt());
                            return result.value();
                        });
                    }
                })
                .thenAccept(this::onRead);
    }

    private synchronized void hold(Object key) {
        if (!isClosed && keys.add(key)) watch.hold(key);
    }

    private void onRead(Shown read) {
        var shown = isChange(read) && !tryKeep(read.json) ? NO_ROOM : read;
        isSteady = shown.isSteady && shown.kind != Shown.Kind.DELAY;
        if (isChange(shown)) last = shown;
    }

    private boolean isChange(Shown shown) {
        var before = last;
        return before == null
                || shown.kind != Shown.Kind.DELAY && (shown.kind != before.kind || !shown.json.equals(before.json));
    }

    /** Without room, the shared reads are given up too, because they keep their results. */
    private synchronized boolean tryKeep(ByteString json) {
        if (kept != null) watches.kept.release(kept);
        kept = !isClosed && watches.kept.tryKeep(json) ? json : null;
        if (kept == null) release();
        return kept != null;
    }

    private synchronized void release() {
        if (kept != null) watches.kept.release(kept);
        kept = null;
        keys.forEach(watch::release);
        keys.clear();
    }

    private void close() {
        synchronized (this) {
            isClosed = true;
            release();
        }
        change.complete(null);
        watches.leave(subject.type, subject.id, watch);
    }
}
