package dev.parvi.core.limits;

import dev.parvi.protobuf.LimitMessage;
import java.time.Duration;

/** The clocks and the network around the {@link Limits} of one node. */
public interface LimitsHost {
    /** Identifies this node among the members of its cluster. */
    long nodeId();

    long millis();

    /** Returns milliseconds since any fixed moment. It never jumps. */
    long uptime();

    /** Runs a quick task after a pause. Tasks run one at a time, and never within this call. The result cancels it. */
    Runnable after(Duration pause, Runnable task);

    /** Passes a message to {@link Limits#receive} of another node, or loses it. */
    default void send(long node, LimitMessage message) {}
}
