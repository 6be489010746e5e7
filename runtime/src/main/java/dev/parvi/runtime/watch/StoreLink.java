package dev.parvi.runtime.watch;

import java.util.OptionalLong;

/** How the store answers this node. Times are milliseconds of the node's running time. */
final class StoreLink {
    /** The roster is read twice a second, so a longer silence is a slow read. */
    private static final long PROMPT_MILLIS = 1_200;

    /** After an outage, the drivers of other nodes may take this long to connect again. */
    private static final long RECONNECT_MILLIS = 30_000;

    private static final long NEVER = Long.MIN_VALUE / 2;

    private final FailureSettings settings;
    private OptionalLong silence = OptionalLong.empty();
    private long slowAt = NEVER;
    private long lackedAt = NEVER;

    StoreLink(FailureSettings settings) {
        this.settings = settings;
    }

    /** @param millis the time since the store has answered; empty if this node does not ask it */
    void onSilence(OptionalLong millis, long now) {
        silence = millis;
        if (silence.orElse(0) > PROMPT_MILLIS) slowAt = now;
        if (isLacking()) lackedAt = now;
    }

    boolean isLacking() {
        return silence.orElse(0) > settings.storePause();
    }

    boolean answers() {
        return silence.isPresent() && !isLacking();
    }

    /** Returns whether the store works so well that a node without it has a fault of its own. */
    boolean isSound(long now) {
        return answers() && slowAt < now && now - lackedAt > RECONNECT_MILLIS;
    }

    int trouble(long now) {
        return now - slowAt < PeerLink.UNSTEADY_MILLIS ? PeerLink.UNSTEADY : 0;
    }
}
