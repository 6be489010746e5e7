package dev.parvi.core.alarms;

import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.Rejection;
import dev.parvi.protobuf.AlarmProgress;
import dev.parvi.protobuf.FailingAlarm;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** The alarms of one worker whose last attempts have failed.  Not thread-safe. */
final class FailingAlarms {
    private static final int KNOWN_MAX = 10_000;
    private static final int EXAMPLES = 3;
    private static final Duration PAUSE_MIN = Duration.ofMillis(250);

    private final Map<String, Integer> attempts = new HashMap<>();
    /** The reasons of the alarms that keep failing, the oldest first. */
    private final Map<String, String> lasting = new LinkedHashMap<>();

    private enum Kind {
        /** The entity has decided, and the same code will fail again. */
        CODE(3, Duration.ofMinutes(1)),
        /** The entity has not decided, as during a failover. These attempts take over a minute. */
        SERVICE(20, Duration.ofSeconds(5));

        private final int lastingFrom;
        private final Duration pauseMax;

        Kind(int lastingFrom, Duration pauseMax) {
            this.lastingFrom = lastingFrom;
            this.pauseMax = pauseMax;
        }
    }

    /** Begins with the examples that an earlier run of the worker has stored, because their next attempts can be a minute away. */
    FailingAlarms(AlarmProgress stored) {
        for (var example : stored.getExamplesList()) lasting.put(example.getEntity(), example.getReason());
    }

    static boolean isOfCode(CommandOutcome outcome) {
        return outcome instanceof Rejection rejection && rejection.code() != Rejection.Code.UNIMPLEMENTED;
    }

    /** Returns the pause before the next attempt. */
    Duration onFailed(String entity, CommandOutcome outcome) {
        var kind = isOfCode(outcome) ? Kind.CODE : Kind.SERVICE;
        if (attempts.size() >= KNOWN_MAX && !attempts.containsKey(entity)) return kind.pauseMax;
        int count = attempts.merge(entity, 1, Integer::sum);
        if (count >= kind.lastingFrom) lasting.put(entity, reasonOf(outcome));
        return RetryPolicy.pause(count, PAUSE_MIN, kind.pauseMax);
    }

    /** The message of an author's rejection may contain private data. */
    static String reasonOf(CommandOutcome outcome) {
        return outcome.fold(
                completed -> "its owner lacks stored events",
                rejection -> rejection.code().isForAuthors()
                        ? "alarm has rejected it with " + rejection.code()
                        : rejection.message().replace(EntityType.ALARM, "alarm"),
                notServing -> notServing.reason(),
                unknown -> unknown.reason());
    }

    void onEnded(String entity) {
        attempts.remove(entity);
        lasting.remove(entity);
    }

    void addTo(AlarmProgress.Builder progress) {
        progress.setFailing(lasting.size()).clearExamples();
        lasting.entrySet().stream()
                .limit(EXAMPLES)
                .forEach(each -> progress.addExamples(
                        FailingAlarm.newBuilder().setEntity(each.getKey()).setReason(each.getValue())));
    }
}
