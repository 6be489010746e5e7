package dev.parvi.core.process;

import dev.parvi.protobuf.HoldReason;

/** What an operator can do about a held process. */
public final class HoldAdvice {
    private HoldAdvice() {}

    /**
     * Returns the advice for a hold with this reason.
     *
     * @param process the process, as TYPE/ID
     */
    public static String of(HoldReason reason, String process) {
        var command = "parvi processes " + process;
        return switch (reason) {
            case CODE_DIFFERS ->
                "Restore the earlier code and run " + command
                        + " --retry. Or accept the new code with --force, or end the process with --abandon. Both list what the new code does not undo as unsettled.";
            case COMPENSATION_FAILED ->
                "Correct the cause and run " + command + " --retry. Or leave this compensation out with --abandon.";
            case NO_OUTCOME ->
                "Correct the cause and run " + command
                        + " --retry. Or give up the call, which may have taken effect, and run the remaining compensations with --abandon.";
            case CIRCULAR_WAIT -> "End the wait and run the remaining compensations with " + command + " --abandon.";
            default ->
                "Correct the code and run " + command
                        + " --retry. Or stop here and run the remaining compensations with --abandon.";
        };
    }
}
