package dev.parvi.core.membership;

import dev.parvi.protobuf.Eviction;

/** The texts that describe an eviction in the log and in the status of a node. */
public final class EvictionText {
    private EvictionText() {}

    /** Returns a sentence without a full stop that names the node and the cause. */
    public static String of(Eviction eviction) {
        return "Node " + eviction.getAddress() + " "
                + switch (eviction.getCause()) {
                    case UNLOCKED -> "is gone";
                    case REFUSING -> "is gone: its port refuses connections";
                    case UNREACHABLE -> "is gone: its machine does not respond";
                    case LATE -> "is removed: it answers later than parvi.node.failure.acceptable-pause, or not at all";
                    case BROKEN_LINKS ->
                        "is removed: the network between it and " + String.join(", ", eviction.getPeersList())
                                + " is broken, too slow, or loses packets";
                    case WITHOUT_STORE, FAILING_STORE, SLOW_STORE, BLOCKED_THREADS, BLOCKED_LOG ->
                        "is removed: " + obstacle(eviction.getCause());
                    case CAUSE_UNSPECIFIED, UNRECOGNIZED -> "is removed";
                };
    }

    /** Returns why a node is stuck, without a full stop. */
    public static String obstacle(Eviction.Cause cause) {
        return switch (cause) {
            case FAILING_STORE -> "its writes to the store fail, although other nodes can write";
            case SLOW_STORE -> "the store answers it much later than other nodes";
            case BLOCKED_THREADS -> "its requests get no thread";
            case BLOCKED_LOG -> "its output is blocked, so its audit log is full";
            default -> "it does not reach the store, although other nodes do";
        };
    }

    /** Returns what an operator should look at. */
    public static String remedy(Eviction eviction) {
        return switch (eviction.getCause()) {
                    case UNLOCKED, REFUSING, CAUSE_UNSPECIFIED, UNRECOGNIZED -> "Read the end of its log.";
                    case UNREACHABLE -> "Check its machine and its network.";
                    case LATE -> "Check its processor time, its heap and its network.";
                    case BROKEN_LINKS -> "Check both ends, and the firewalls between them, at parvi.node.port.";
                    case WITHOUT_STORE, SLOW_STORE -> "Check its way to the store: DNS, firewalls and proxies.";
                    case FAILING_STORE -> "Check its credentials and its rights in the store. Its log has the errors.";
                    case BLOCKED_THREADS -> "Check its processor time, and its threads with jcmd PID Thread.print.";
                    case BLOCKED_LOG -> "Check the collector of its log.";
                }
                + " Keep restarting it: it joins when it can work, and reaches all members.";
    }
}
