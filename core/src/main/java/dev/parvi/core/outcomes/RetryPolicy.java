package dev.parvi.core.outcomes;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.Origin;
import dev.parvi.entity.OutcomeKinds;
import dev.parvi.entity.Rejection;
import java.time.Duration;

/** Decides what the result of one attempt means for its sender. */
public final class RetryPolicy {
    /** How long an attempt of a consumer, timer or connector may be executed. Its route may stop waiting for the answer sooner. */
    public static final Duration ATTEMPT_MAX = Duration.ofSeconds(10);

    private static final Duration PAUSE_MIN = Duration.ofMillis(50);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(2);
    private static final int DOUBLINGS_MAX = 20;

    private RetryPolicy() {}

    /** The meaning of a result. */
    public enum Verdict {
        /** This is the outcome of the command. */
        FINAL,
        /** The command has no outcome yet, and another attempt may get one soon. */
        RETRY,
        /** The command has no outcome, and gets none until a person has changed something. */
        FAILED
    }

    /** Judges the result of a command of a consumer, timer or connector. Receivers store the final ones, so earlier attempts do not matter. */
    public static Verdict of(EntityCommand command, CommandOutcome outcome) {
        return outcome.fold(
                completed -> Verdict.FINAL,
                rejection -> switch (rejection.code()) {
                    // Only an older release does not know the method. It is being replaced.
                    case UNIMPLEMENTED -> Verdict.RETRY;
                    case KEY_REUSED, QUARANTINED -> Verdict.FAILED;
                    // A connector cannot hold a record. It reports the record as a dead letter, which must not take
                    // effect later. A webhook holds its event.
                    case ENTITY_FAILED ->
                        command.origin().sender() == Origin.Sender.CONNECTOR ? Verdict.FINAL : Verdict.FAILED;
                    // The receiver has not seen such a request, and would accept it from its own node.
                    case INVALID_ARGUMENT -> OutcomeKinds.isRequestTooLong(rejection) ? Verdict.FAILED : Verdict.FINAL;
                    default -> Verdict.FINAL;
                },
                notServing -> Verdict.RETRY,
                unknown -> Verdict.RETRY);
    }

    /**
     * Returns whether an earlier attempt that got no answer may still be executed after this rejection of a client's command, which is not stored.
     * No command is executed after a deletion, or with a key that has expired or that another one has used, and no process starts twice.
     */
    public static boolean mayBeOvertaken(EntityCommand command, Rejection rejection) {
        return !command.method().isQuery()
                && rejection.code() != Rejection.Code.KEY_REUSED
                && rejection.code() != Rejection.Code.KEY_EXPIRED
                && rejection.code() != Rejection.Code.DELETED
                && !(rejection.code() == Rejection.Code.ALREADY_EXISTS
                        && command.type().isRun(command.method()));
    }

    /** Returns the pause before a command is sent again after this number of attempts. */
    public static Duration pause(int attempts) {
        return pause(attempts, PAUSE_MIN, PAUSE_MAX);
    }

    /** Returns a pause that starts with {@code min} after the first attempt, and doubles with each up to {@code max}. */
    public static Duration pause(int attempts, Duration min, Duration max) {
        var pause = min.multipliedBy(1L << Math.min(attempts - 1, DOUBLINGS_MAX));
        return pause.compareTo(max) < 0 ? pause : max;
    }
}
