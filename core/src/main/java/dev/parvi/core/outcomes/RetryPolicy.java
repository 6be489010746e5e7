package dev.parvi.core.outcomes;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.Origin;
import dev.parvi.entity.OutcomeKinds;
import dev.parvi.entity.Rejection;
import java.time.Duration;

/** Decides what the result of one attempt means for its sender. */
public final class RetryPolicy {
    /** How long an attempt of a consumer, timer or connector may be executed. The route to the entity may stop waiting for the answer sooner. */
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

    /**
     * Judges the result of a command of a consumer, timer or connector. Receivers store final outcomes, so the verdict does not depend on earlier
     * attempts.
     */
    public static Verdict of(EntityCommand command, CommandOutcome outcome) {
        return outcome.fold(
                completed -> Verdict.FINAL,
                rejection -> switch (rejection.code()) {
                    // A receiver that lacks the method runs an older release, which is being replaced.
                    case UNIMPLEMENTED -> Verdict.RETRY;
                    case KEY_REUSED, QUARANTINED -> Verdict.FAILED;
                    // A connector cannot set a record aside for a later retry, and reports it as a dead letter. A dead
                    // letter must not take effect later, so the failure is final. Other senders, including webhooks,
                    // can retry later.
                    case ENTITY_FAILED ->
                        command.origin().sender() == Origin.Sender.CONNECTOR ? Verdict.FINAL : Verdict.FAILED;
                    // A request that is too long to be sent between nodes has not reached the receiver. The receiver
                    // would accept it from its own node, so this rejection is not final.
                    case INVALID_ARGUMENT -> OutcomeKinds.isRequestTooLong(rejection) ? Verdict.FAILED : Verdict.FINAL;
                    default -> Verdict.FINAL;
                },
                notServing -> Verdict.RETRY,
                unknown -> Verdict.RETRY);
    }

    /**
     * Returns whether an earlier attempt of a client's command, which got no answer, may still be executed after this rejection. That is usually
     * possible, because the rejections of clients are not stored. It is impossible if the entity is deleted, if the key has expired, if another
     * command has used the key, or if the command starts a process that already exists.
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

    /** Returns a pause that starts with {@code min} after the first attempt, and doubles with each further attempt up to {@code max}. */
    public static Duration pause(int attempts, Duration min, Duration max) {
        var pause = min.multipliedBy(1L << Math.min(attempts - 1, DOUBLINGS_MAX));
        return pause.compareTo(max) < 0 ? pause : max;
    }
}
