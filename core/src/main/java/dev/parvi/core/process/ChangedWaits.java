package dev.parvi.core.process;

import com.google.protobuf.ByteString;
import dev.parvi.process.journal.Calls;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessCallOrBuilder;
import dev.parvi.protobuf.ProcessWait;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/**
 * Handles a replay that begins a wait with another time than the journal has. Decides whether the wait is still the recorded wait, which then keeps
 * its recorded deadline.
 *
 * <p>A release may have changed the time of the wait, or put another wait in its place. The journal shows nothing of the code after its last call, so
 * it cannot distinguish the two cases. This class therefore compares the {@linkplain WaitSites sites} of the two waits, which are their positions in
 * the code. The exception is a loop over a list of times: all its waits have the same site, and a release may have added an element to the list.
 *
 * <p>If the journal has no site for the wait, other evidence is used. If another kind of call follows the wait in the journal, the wait counts as the
 * same: the replay would notice an added or removed wait before it reaches that call. If no such call follows, only the names of its signals and
 * tasks identify the wait. It then counts as the same unless more waits of its kind follow it in the code than in the journal. A sleep has no name,
 * so in this case a sleep with another time holds the process.
 */
final class ChangedWaits {
    private static final ByteString NO_TIME = ProcessWait.newBuilder()
            .setUntil(Calls.timestamp(Instant.MAX))
            .build()
            .toByteString();

    private final List<ProcessCall> calls;
    private final boolean mayBeReordered;

    /** @param mayBeReordered whether an operator has accepted calls in another order */
    ChangedWaits(List<ProcessCall> calls, boolean mayBeReordered) {
        this.calls = calls;
        this.mayBeReordered = mayBeReordered;
    }

    /** Returns whether the code asks for the recorded wait, although its digest differs. */
    boolean isSame(ProcessCall recorded, ProcessCall.Builder asked) {
        if (!differsOnlyInTime(recorded, asked)) return false;
        var isLast = mayBeReordered || isAmongLast(recorded);
        var site = WaitSites.current();
        if (isLast && site.isListed()) return false;
        if (recorded.getSite().getFramesCount() > 0)
            return WaitSites.areSame(recorded.getSite().getFramesList(), site.frames());
        var later = calls.stream()
                .skip(recorded.getPlace() + 1L)
                .filter(call -> isAlike(call, recorded))
                .count();
        return !isLast || recorded.getKind() != ProcessCall.Kind.SLEEP && WaitSites.countLater(site.frames()) <= later;
    }

    /**
     * Returns whether only the time differs. Code that waits without a time does not expect a timeout, so both waits must have a time. If a wait has
     * several times, the code branches on which of them has come. So the earliest time must be at the same index in both waits.
     */
    private static boolean differsOnlyInTime(ProcessCall recorded, ProcessCall.Builder asked) {
        return recorded.getSite().getEarliest() == asked.getSite().getEarliest()
                && (recorded.hasJoin()
                        ? asked.getJoin().getTimed()
                                && recorded.getJoin().toBuilder()
                                        .clearWinner()
                                        .build()
                                        .equals(asked.getJoin())
                        : !recorded.getDigest().equals(NO_TIME)
                                && !asked.getDigest().equals(NO_TIME));
    }

    /**
     * Returns whether only waits of the same kind and name follow this wait in the journal. Markers and optional calls do not count, because a replay
     * may leave them out.
     */
    private boolean isAmongLast(ProcessCall wait) {
        for (var call : calls.subList(wait.getPlace(), calls.size()))
            if (!isAlike(call, wait)
                    && call.getKind() != ProcessCall.Kind.MARKER
                    && !RunEffects.isOwnMarker(call)
                    && !call.getOptional()) return false;
        return true;
    }

    private static boolean isAlike(ProcessCall call, ProcessCall wait) {
        return call.getKind() == wait.getKind()
                && call.getName().equals(wait.getName())
                && call.getCompensates() == wait.getCompensates();
    }

    /**
     * Returns the end of a sentence about a wait whose digest differs. The text has no deadline of a single process, so it is the same for all
     * processes that one change of the code affects.
     */
    static String describe(ProcessCall recorded, ProcessCallOrBuilder asked) {
        var wait = "it waits for " + Calls.describe(recorded);
        if (recorded.hasJoin()) return wait + " with other tasks or another time";
        var before = Calls.parse(ProcessWait.getDefaultInstance(), recorded.getDigest());
        var now = Calls.parse(ProcessWait.getDefaultInstance(), asked.getDigest());
        return wait + " with another time"
                + (before.hasDuration() && now.hasDuration() ? ", " + text(now) + " instead of " + text(before) : "");
    }

    private static String text(ProcessWait wait) {
        var time = Duration.ofSeconds(
                wait.getDuration().getSeconds(), wait.getDuration().getNanos());
        return time.isPositive() && time.equals(Duration.ofDays(time.toDays()))
                ? time.toDays() + "d"
                : time.toString().substring(2).toLowerCase(Locale.ROOT);
    }
}
