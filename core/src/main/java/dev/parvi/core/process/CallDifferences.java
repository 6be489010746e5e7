package dev.parvi.core.process;

import dev.parvi.process.journal.Calls;
import dev.parvi.protobuf.ProcessCall;
import java.util.List;
import java.util.Optional;

/**
 * Compares a recorded call with its repetition in a replay. The replay has found the call by its kind, name and digest, and this class compares the
 * rest, such as the number of compensations. {@link ChangedWaits} compares the times of waits.
 */
final class CallDifferences {
    private CallDifferences() {}

    /**
     * Returns how the code differs, or an empty string.
     *
     * @param wasForced whether an operator has forced the code, so that the call may follow a different call than in the journal
     */
    static String describe(ProcessCall recorded, ProcessCall.Builder asked, boolean wasForced) {

        if (changesChild(recorded, asked))
            return "it has " + Calls.describe(recorded) + (asked.hasTask() ? " in" : " outside of") + " startChild";
        if (recorded.getKind() == ProcessCall.Kind.MARKER) return "";
        if (asked.getCompensations() < recorded.getCompensations())
            return "it has " + asked.getCompensations() + " compensations instead of " + recorded.getCompensations()
                    + " at " + Calls.describe(recorded);
        return asked.getRegistered() < recorded.getRegistered() && !wasForced
                ? "it lacks " + lastCompensationAt(recorded)
                : "";
    }

    /**
     * Returns a warning if the code may have lost a compensation before the recorded call. A call that was stored without the field
     * {@code registered} has only the total of compensations so far. If that total has grown since the previous call, the code probably registered a
     * compensation between the two calls. But a release that was deployed between the two calls may have added a compensation before both instead.
     * The growth is therefore no proof, and gives only a warning.
     */
    static Optional<String> doubt(List<ProcessCall> calls, ProcessCall recorded, ProcessCall.Builder asked) {
        if (recorded.getKind() == ProcessCall.Kind.MARKER) return Optional.empty();
        var place = recorded.getPlace() - 1;
        while (place >= 0 && calls.get(place).getKind() == ProcessCall.Kind.MARKER) place--;
        return place >= 0
                        && asked.getRegistered()
                                < recorded.getCompensations() - calls.get(place).getCompensations()
                ? Optional.of("the code may lack " + lastCompensationAt(recorded)
                        + "; if a release has removed it, put that behind process.isAfter")
                : Optional.empty();
    }

    private static String lastCompensationAt(ProcessCall call) {
        return "a compensation that was registered just before or with " + Calls.describe(call);
    }

    /** Returns the recorded call, changed to match the code. It keeps its outcome. */
    static ProcessCall.Builder accept(ProcessCall recorded, ProcessCall.Builder asked) {
        var call = recorded.toBuilder().setDigest(asked.getDigest()).setCompensations(asked.getCompensations());
        if (asked.getCompensations() < recorded.getCompensations())
            call.setPromised(Math.max(recorded.getPromised(), recorded.getCompensations()));
        if (recorded.hasSite())
            call.setSite(
                    asked.getSite().toBuilder().addAllFrames(WaitSites.current().frames()));
        if (!changesChild(recorded, asked)) return call;
        return asked.hasTask() ? call.setTask(asked.getTask()).setAwaitsEnd(true) : call.clearTask();
    }

    private static boolean changesChild(ProcessCall recorded, ProcessCall.Builder asked) {
        return recorded.getKind() == ProcessCall.Kind.COMMAND && recorded.hasTask() != asked.hasTask();
    }
}
