package dev.parvi.core.membership;

import java.util.OptionalLong;

/** How the store answers this node. Times are milliseconds of the node's running time. */
final class StoreLink {
    /** The roster is read every 400 ms, so a silence longer than this means that a read is slow. */
    private static final long PROMPT_MILLIS = 1_200;

    private static final long NEVER = Long.MIN_VALUE / 2;

    private final FailureTimes settings;
    private OptionalLong silence = OptionalLong.empty();
    private long slowAt = NEVER;

    StoreLink(FailureTimes settings) {
        this.settings = settings;
    }

    /** @param millis the time since the last answer of the store; empty if this node is not a member, and so does not read the store regularly */
    void onSilence(OptionalLong millis, long now) {
        silence = millis;
        if (silence.orElse(0) > PROMPT_MILLIS) slowAt = now;
    }

    boolean isLacking() {
        return silence.orElse(0) > settings.storePause();
    }

    /** Returns whether the store has been silent for so long that it counts as unavailable rather than slow, or this node does not read it yet. */
    boolean isAway() {
        return silence.isEmpty() || silence.getAsLong() > Math.max(settings.tolerance(), settings.storePause());
    }

    boolean isAsked() {
        return silence.isPresent();
    }

    boolean isPrompt() {
        return silence.isPresent() && silence.getAsLong() <= PROMPT_MILLIS;
    }

    long silenceMillis() {
        return silence.orElse(0);
    }

    int trouble(long now) {
        return now - slowAt < PeerLink.UNSTEADY_MILLIS ? PeerLink.UNSTEADY : 0;
    }
}
