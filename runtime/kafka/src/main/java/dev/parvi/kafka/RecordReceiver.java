package dev.parvi.kafka;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Receives records until it is stopped. After a failure, it joins the consumer group again. */
final class RecordReceiver implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(RecordReceiver.class);
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private final Supplier<Membership> group;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    private RecordReceiver(Supplier<Membership> group) {
        this.group = group;
    }

    /** @param group joins the consumer group */
    static RecordReceiver start(Supplier<Membership> group) {
        var receiver = new RecordReceiver(group);
        var thread = new Thread(receiver, "parvi-kafka-receiver");
        thread.setDaemon(true);
        thread.start();
        return receiver;
    }

    @Override
    public void run() {
        try {
            while (!isStopped(Duration.ZERO)) {
                try (var membership = group.get()) {
                    while (!isStopped(Duration.ZERO)) membership.advance();
                } catch (KafkaException failure) {
                    LOG.warn("Kafka records cannot be received; retrying: {}", KafkaFailures.explain(failure));
                    if (isStopped(PAUSE)) return;
                } catch (RuntimeException | Error failure) {
                    LOG.warn("Kafka records cannot be received; retrying", failure);
                    if (isStopped(PAUSE)) return;
                }
            }
        } finally {
            end.complete(null);
        }
    }

    private boolean isStopped(Duration atMost) {
        try {
            return stop.await(atMost.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            return true;
        }
    }

    /** Completes when no command is in progress any more. Repeated calls have no effect. */
    CompletableFuture<Void> stop() {
        stop.countDown();
        return end.copy();
    }
}
