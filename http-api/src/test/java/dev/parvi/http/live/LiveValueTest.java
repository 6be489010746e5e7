package dev.parvi.http.live;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.EntityType;
import dev.parvi.http.streams.CarEvent;
import dev.parvi.http.streams.CarState;
import dev.parvi.http.streams.EntityHistory;
import dev.parvi.http.streams.Garage;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Decides the order of changes and reads, which a load hits only by chance. */
final class LiveValueTest {
    private static final Duration WAIT_MAX = Duration.ofSeconds(20);
    private static final EntityType<CarState, CarEvent> CAR = EntityType.of(
            "car",
            Garage.getDescriptor().findServiceByName("Car"),
            CarState.getDefaultInstance(),
            CarEvent.getDefaultInstance(),
            List.of());

    private final ActorSystem system = ActorSystem.create("live-test");
    private final BlockingQueue<CompletableFuture<LiveValue.Shown>> reads = new LinkedBlockingQueue<>();

    @AfterEach
    void stop() {
        system.terminate();
    }

    @Test
    void a_change_during_a_read_is_followed_by_another_read() throws InterruptedException {
        var watches = new Watches(historyWithoutAnswers(), Runnable::run);
        var watch = watches.enter(CAR, "a");
        var subject = new LiveValue.Subject("/a", CAR, "a", shared -> shared.shared("key", this::beginRead));
        var frames = LiveValue.updates(watches, subject)
                .map(LiveValue.Update::toFrame)
                .take(2)
                .map(ByteString::utf8String)
                .runWith(Sink.seq(), system);

        watch.onChange();
        var outdated = awaitRead();
        watch.onChange();
        outdated.complete(value("1"));
        awaitRead().complete(value("2"));

        assertThat(frames.toCompletableFuture()
                        .orTimeout(WAIT_MAX.toSeconds(), TimeUnit.SECONDS)
                        .join())
                .containsExactly(
                        "data: {\"watch\":\"/a\",\"value\":1}\n\n", "data: {\"watch\":\"/a\",\"value\":2}\n\n");
    }

    private static EntityHistory historyWithoutAnswers() {
        return (EntityHistory) Proxy.newProxyInstance(
                EntityHistory.class.getClassLoader(),
                new Class<?>[] {EntityHistory.class},
                (proxy, method, arguments) -> new CompletableFuture<>());
    }

    private CompletableFuture<LiveValue.Shown> beginRead() {
        var read = new CompletableFuture<LiveValue.Shown>();
        reads.add(read);
        return read;
    }

    private CompletableFuture<LiveValue.Shown> awaitRead() throws InterruptedException {
        return requireNonNull(reads.poll(WAIT_MAX.toSeconds(), TimeUnit.SECONDS), "no read has begun");
    }

    private static LiveValue.Shown value(String json) {
        return LiveValue.Shown.value(ByteString.fromString(json), 0, true);
    }
}
