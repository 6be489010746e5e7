package dev.parvi.testkit.harness;

import dev.parvi.testkit.harness.Sender.Answer;
import dev.parvi.testkit.harness.Sender.Meaning;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Sums up the {@link Waits} of commands. It keeps no request, because a drill sends millions. Thread-safe. */
final class WaitMeter {
    private final Map<String, Long> lastSuccessNanos = new HashMap<>();
    private long beginNanos;
    private long requests;
    private long failed;
    private long worstNanos;
    private long gapNanos;
    private long lastFailureNanos;
    private String example = "";

    WaitMeter(long nowNanos) {
        beginNanos = nowNanos;
    }

    /** Forgets the completed requests. A gap can still begin with one of them. */
    synchronized void begin(long nowNanos) {
        beginNanos = nowNanos;
        requests = 0;
        failed = 0;
        worstNanos = 0;
        gapNanos = 0;
        lastFailureNanos = 0;
        example = "";
    }

    synchronized void onAnswer(String entity, long sentNanos, long doneNanos, Answer answer) {
        requests++;
        worstNanos = Math.max(worstNanos, doneNanos - sentNanos);
        if (answer.meaning() == Meaning.DONE) {
            var before = lastSuccessNanos.put(entity, doneNanos);
            if (before != null) gapNanos = Math.max(gapNanos, doneNanos - before);
        } else {
            if (failed++ == 0) example = answer.summary();
            lastFailureNanos = Math.max(lastFailureNanos, doneNanos - beginNanos);
        }
    }

    synchronized Waits waits() {
        return new Waits(
                requests,
                failed,
                Duration.ofNanos(worstNanos),
                Duration.ofNanos(gapNanos),
                Duration.ofNanos(lastFailureNanos),
                example);
    }
}
