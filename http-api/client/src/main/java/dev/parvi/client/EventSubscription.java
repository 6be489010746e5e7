package dev.parvi.client;

import static java.util.Objects.requireNonNull;

import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The subscription of one subscriber. It reads from the socket only if there is demand and no event is ready, so it holds at most the data
 * of one read. All work runs in a serial executor; only {@link #cancel} takes effect immediately.
 */
final class EventSubscription<E> implements Flow.Subscription {
    private final ParviClient parvi;
    private final Position<E> position;
    private final SerialExecutor serial;
    private final NodeRotation nodes;
    private final ArrayDeque<Event<E>> ready = new ArrayDeque<>();
    private final Runnable onClose =
            () -> endWith(new ParviException("the client was closed", Problem.ofSilence("the client was closed"), ""));
    private volatile boolean isCancelled;

    private Flow.@Nullable Subscriber<? super Event<E>> subscriber;
    private long demand;
    private @Nullable EventConnection connection;
    private SseParser parser;
    private int failures;
    private boolean isPausing;
    private boolean isReceiving;
    private @Nullable RuntimeException failure;
    private CompletableFuture<@Nullable Void> silence = new CompletableFuture<>();

    private EventSubscription(ParviClient parvi, Position<E> position, Flow.Subscriber<? super Event<E>> subscriber) {
        this.parvi = parvi;
        this.position = position;
        this.subscriber = subscriber;
        this.serial = new SerialExecutor(parvi.executor());
        this.nodes = new NodeRotation(parvi.nodes(), null);
        this.parser = new SseParser(frame -> {});
    }

    static <E> void start(ParviClient parvi, Position<E> position, Flow.Subscriber<? super Event<E>> subscriber) {
        var subscription = new EventSubscription<>(parvi, position, requireNonNull(subscriber, "subscriber"));
        subscription.serial.run(subscription::begin);
    }

    @Override
    public void request(long n) {
        serial.run(() -> {
            if (n <= 0) failNow(new IllegalArgumentException("request(" + n + "): must be above zero"));
            demand = demand + n < 0 ? Long.MAX_VALUE : demand + Math.max(0, n);
            pump();
        });
    }

    @Override
    public void cancel() {
        isCancelled = true;
        serial.run(this::end);
    }

    private void begin() {
        try {
            parvi.register(onClose);
        } catch (IllegalStateException closed) {
            failure = closed;
        }
        signal(to -> to.onSubscribe(this));
        // Connects before there is demand, so that a failure is reported early.
        if (failure == null && !isOver()) tryToConnect();
        pump();
    }

    private void pump() {
        while (demand > 0 && !isOver() && !ready.isEmpty()) {
            if (demand != Long.MAX_VALUE) demand--;
            var event = ready.remove();
            signal(to -> to.onNext(event));
        }
        if (isOver() || !ready.isEmpty()) return;
        if (failure != null) failNow(failure);
        else if (demand > 0) resume();
    }

    private void resume() {
        if (connection == null && !isPausing) tryToConnect();
        if (connection != null) read(connection);
    }

    /** Reports invalid headers and addresses. */
    private void tryToConnect() {
        if (parvi.nodes().obstacle().isPresent()) {
            pause(Backoff.OBSTACLE);
            return;
        }
        try {
            connect();
        } catch (IllegalArgumentException impossible) {
            failNow(impossible);
        }
    }

    private void read(EventConnection from) {
        if (isReceiving) return;
        isReceiving = true;
        from.read();
        var source = parser;
        silence = after(parvi.options().silenceMax(), () -> {
            if (source == parser && isReceiving) lose(from, Duration.ZERO);
        });
    }

    private void connect() {
        // Nodes treat a client that accepts only streams as a browser, and refuse it with an empty stream instead of a
        // problem.
        var request = HttpRequest.newBuilder(URI.create(nodes.select() + position.path()))
                .setHeader("Accept", "text/event-stream, application/problem+json");
        parvi.addHeaders(request, parvi.token());
        position.addTo(request);
        var source = new SseParser(frame -> ready.add(position.read(frame)));
        parser = source;
        var opened = new EventConnection(parvi, request.build(), serial, bytes -> onBytes(source, bytes));
        connection = opened;
        opened.end()
                .whenComplete((done, broken) -> serial.run(() -> {
                    if (source == parser && !isOver()) onEnd(opened);
                }));
        read(opened);
    }

    private void onBytes(SseParser source, List<ByteBuffer> bytes) {
        if (source != parser || isOver() || failure != null) return;
        isReceiving = false;
        silence.cancel(false);
        failures = 0;
        try {
            bytes.forEach(source::feed);
        } catch (RuntimeException unreadable) {
            failure = unreadable;
            disconnect();
        }
        pump();
    }

    private void onEnd(EventConnection from) {
        var answer =
                from.answer().isCompletedExceptionally() ? null : from.answer().getNow(null);
        if (answer == null || from.hasBegun()) {
            lose(from, Duration.ZERO);
            return;
        }
        parvi.nodes().onAnswer(nodes.current(), answer);
        var advice = RetryAdvice.of(answer, "text/event-stream");
        switch (nodes.mayServeElsewhere(answer.problem()) ? RetryAdvice.AGAIN : advice) {
            case AGAIN, AGAIN_UNKNOWN -> lose(from, answer.retryAfter());
            default -> {
                failure =
                        new RejectedException("GET " + position.path() + ": " + answer.problem(), answer.problem(), "");
                disconnect();
                pump();
            }
        }
    }

    /** A stream that had started specifies its reconnection delay. Otherwise, the next node can be tried immediately. */
    private void lose(EventConnection from, Duration asked) {
        var hadBegun = from.hasBegun();
        var retry = parser.retry();
        disconnect();
        var random = ThreadLocalRandom.current().nextDouble();
        var now = System.nanoTime();
        if (!hadBegun) parvi.nodes().avoid(nodes.current());
        nodes.leave(Backoff.max(Backoff.atLeast(asked, random), Backoff.pause(failures++, random)), now);
        var wait = nodes.pause(now);
        pause(hadBegun ? Backoff.max(wait, Backoff.atLeast(retry, random)) : wait);
    }

    private void pause(Duration time) {
        isPausing = true;
        after(time, () -> {
            isPausing = false;
            pump();
        });
    }

    private void disconnect() {
        silence.cancel(false);
        isReceiving = false;
        parser = new SseParser(frame -> {});
        if (connection != null) connection.close();
        connection = null;
    }

    private CompletableFuture<@Nullable Void> after(Duration time, Runnable task) {
        var timer = new CompletableFuture<@Nullable Void>();
        timer.thenRun(() -> serial.run(task));
        return timer.completeOnTimeout(null, time.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void endWith(RuntimeException reason) {
        serial.run(() -> failNow(reason));
    }

    private void failNow(RuntimeException reason) {
        if (isOver()) return;
        signal(to -> to.onError(reason));
        end();
    }

    private boolean isOver() {
        return isCancelled || subscriber == null;
    }

    /** Cancels a subscriber that throws an exception, which violates its contract, and rethrows the exception. */
    private void signal(Consumer<Flow.Subscriber<? super Event<E>>> signal) {
        if (subscriber == null) return;
        try {
            signal.accept(subscriber);
        } catch (RuntimeException | Error thrown) {
            end();
            throw thrown;
        }
    }

    private void end() {
        isCancelled = true;
        subscriber = null;
        ready.clear();
        disconnect();
        parvi.unregister(onClose);
    }
}
