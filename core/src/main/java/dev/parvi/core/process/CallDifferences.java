package dev.parvi.core.process;

import dev.parvi.process.journal.Calls;
import dev.parvi.protobuf.ProcessCall;

/** Compares a recorded call with its repetition, in what is not part of its identity. */
final class CallDifferences {
    private CallDifferences() {}

    /** Returns how the code differs, or an empty string. */
    static String describe(ProcessCall recorded, ProcessCall.Builder asked) {
        if (!recorded.getDigest().isEmpty() && !recorded.getDigest().equals(asked.getDigest()))
            return "it waits for " + Calls.describe(recorded)
                    + (recorded.hasJoin() ? " with other tasks or another time" : " with another time");
        if (changesChild(recorded, asked))
            return "it has " + Calls.describe(recorded) + (asked.hasTask() ? " in" : " outside of") + " startChild";
        return recorded.getKind() != ProcessCall.Kind.MARKER && asked.getCompensations() < recorded.getCompensations()
                ? "it has " + asked.getCompensations() + " compensations instead of " + recorded.getCompensations()
                        + " at " + Calls.describe(recorded)
                : "";
    }

    /** Returns the record as the code has it, with its outcome. */
    static ProcessCall.Builder accept(ProcessCall recorded, ProcessCall.Builder asked) {
        var call = recorded.toBuilder().setDigest(asked.getDigest()).setCompensations(asked.getCompensations());
        if (!changesChild(recorded, asked)) return call;
        return asked.hasTask() ? call.setTask(asked.getTask()).setAwaitsEnd(true) : call.clearTask();
    }

    private static boolean changesChild(ProcessCall recorded, ProcessCall.Builder asked) {
        return recorded.getKind() == ProcessCall.Kind.COMMAND && recorded.hasTask() != asked.hasTask();
    }
}
