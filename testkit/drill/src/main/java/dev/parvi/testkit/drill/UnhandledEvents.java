package dev.parvi.testkit.drill;

import dev.parvi.protobuf.ConsumerView;
import dev.parvi.runtime.consumers.ConsumerAdmin;
import dev.parvi.testkit.harness.FaultRun.Repair;
import java.time.Duration;
import java.util.List;

/** Waits until consumers have handled all events. */
final class UnhandledEvents {
    /** An event that failed repeatedly is repeated after a pause, which doubles each time. */
    private static final Duration WAIT_MAX = Duration.ofMinutes(3);
    /** The change feed of a store may show an event only after some seconds. */
    private static final Duration QUIET = Duration.ofSeconds(8);

    private static final Duration PAUSE = Duration.ofMillis(500);

    private UnhandledEvents() {}

    /**
     * Returns a sentence for each consumer that has not handled all events in time.
     *
     * @param repair starts nodes that have ended; called repeatedly
     */
    static List<String> await(ConsumerAdmin consumers, Repair repair) throws InterruptedException {
        var begun = System.nanoTime();
        for (var busy = begun; System.nanoTime() - busy < QUIET.toNanos(); Thread.sleep(PAUSE.toMillis())) {
            repair.run();
            var waiting = consumers.view().getConsumersList().stream()
                    .filter(consumer -> consumer.hasWaitingSince() || consumer.getHeldCount() > 0)
                    .toList();
            if (waiting.isEmpty()) continue;
            busy = System.nanoTime();
            if (busy - begun > WAIT_MAX.toNanos())
                return waiting.stream().map(UnhandledEvents::sentence).toList();
        }
        return List.of();
    }

    private static String sentence(ConsumerView consumer) {
        var example = consumer.getHeldList().stream()
                .findFirst()
                .map(held ->
                        ", such as " + held.getEntity() + " revision " + held.getRevision() + ": " + held.getFailure())
                .orElse("");
        return "the consumer " + consumer.getName() + " has not handled all events" + example;
    }
}
