package dev.parvi.kafka;

import dev.parvi.tasks.BackgroundTask;
import dev.parvi.tasks.Daemons;
import dev.parvi.tasks.TaskFailure;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;

/** Receives records until it is stopped. After a failure, it joins the consumer group again. */
final class RecordReceiver implements Runnable {
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private final Supplier<MemberTopics> topics;
    private final Function<MemberTopics, Membership> group;
    private final BackgroundTask task = BackgroundTask.regular("kafka-in");
    private final CountDownLatch stop = new CountDownLatch(1);
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    private RecordReceiver(Supplier<MemberTopics> topics, Function<MemberTopics, Membership> group) {
        this.topics = topics;
        this.group = group;
    }

    /** @param group joins the consumer group */
    static RecordReceiver start(Supplier<MemberTopics> topics, Function<MemberTopics, Membership> group) {
        var receiver = new RecordReceiver(topics, group);
        Daemons.of("parvi-kafka-receiver", receiver).start();
        return receiver;
    }

    @Override
    public void run() {
        try (task) {
            do task.attempt(this::receive);
            while (!isStopped(PAUSE));
        } finally {
            end.complete(null);
        }
    }

    private void receive() {
        try (var read = topics.get();
                var membership = group.apply(read)) {
            while (!isStopped(Duration.ZERO) && membership.advance()) {
                membership.problem().map(TaskFailure::new).ifPresentOrElse(task::onFailure, task::onSuccess);
            }
        } catch (KafkaException failure) {
            throw new TaskFailure(KafkaFailures.explain(failure));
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
