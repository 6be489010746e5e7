package dev.parvi.entity;

import com.google.protobuf.Message;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessState;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a process keeps a signal for which it does not wait. It keeps none with the option {@code only_if_awaited}, and a limited number of others.
 *
 * <p>If the mailbox is full, only a client gets a rejection. The rejection of any other sender would be stored, and its signal lost, so that sender gets no
 * outcome and retries.
 */
final class Mailbox {
    private static final int SIGNALS_MAX = 1_000;
    private static final int BYTES_MAX = 512 << 10;

    /** A process cannot make room while it sends a signal, so its own signals have room that other senders cannot fill. */
    private static final int FACTOR_FOR_ITSELF = 2;

    private Mailbox() {}

    /** Returns the answer to a command whose event adds a signal that the process must not keep, or null. */
    static @Nullable CommandOutcome refusalOf(EntityCommand command, Message state, Message event) {
        if (!(state instanceof ProcessState process && event instanceof ProcessEvent added)
                || !isSignal(added.getSignalled())) return null;
        if (command.type().isOnlyIfAwaited(command.method()))
            return isInShortTurn(process) && !isFromItself(command)
                    ? OutcomeKinds.turnUnderWay(command.entity())
                    : Rejection.of(
                            Rejection.Code.FAILED_PRECONDITION,
                            "the process does not wait for the signal "
                                    + command.method().name());
        var kept = process.getSignalsList().stream()
                .filter(Mailbox::isSignal)
                .mapToLong(signal -> signal.getValue().size())
                .summaryStatistics();
        if (!command.hasFinalOutcome())
            return fits(
                            kept.getCount(),
                            kept.getSum() + added.getSignalled().getValue().size(),
                            1)
                    ? null
                    : Rejection.of(
                            Rejection.Code.RESOURCE_EXHAUSTED,
                            "a process keeps at most 1,000 signals with 512 KiB until it waits for them");
        // The size of the new signal does not count here, or a large one could wait for ever.
        if (fits(kept.getCount(), kept.getSum(), 1)) return null;
        if (!isFromItself(command)) return OutcomeKinds.fullMailbox(command.entity());
        return fits(kept.getCount(), kept.getSum(), FACTOR_FOR_ITSELF)
                ? null
                : Rejection.of(
                        Rejection.Code.ENTITY_FAILED,
                        "the process has filled its own mailbox, so it would wait for itself; end it with --abandon");
    }

    /** Returns whether the function is on its way to its next wait. A hold, or a step that has failed before, may last so long that an early signal would fit. */
    private static boolean isInShortTurn(ProcessState process) {
        return !process.hasWait()
                && !process.hasHold()
                && process.getCallsList().stream().noneMatch(Mailbox::isRetriedInTurn);
    }

    private static boolean isRetriedInTurn(ProcessCall call) {
        return call.getAttempts() > 0
                && !call.hasTask()
                && call.getOutcomeCase() == ProcessCall.OutcomeCase.OUTCOME_NOT_SET
                && !call.getCancelled()
                && !call.getOptional();
    }

    private static boolean fits(long earlierSignals, long bytes, long factor) {
        return earlierSignals < factor * SIGNALS_MAX && bytes <= factor * BYTES_MAX;
    }

    /** The results of children are kept among the signals. */
    private static boolean isSignal(ProcessCall call) {
        return call.getKind() == ProcessCall.Kind.SIGNAL;
    }

    private static boolean isFromItself(EntityCommand command) {
        return command.origin()
                .event()
                .filter(cause -> cause.entity().equals(command.entity())
                        && cause.consumer().equals(command.type().name() + "-process"))
                .isPresent();
    }
}
