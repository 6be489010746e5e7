package dev.parvi.protobuf.schema;

import java.util.Locale;

/** The kinds of messages that are stored in binary form. */
public enum StoredData {
    EVENTS,
    /** In the checkpoints of types with retention. */
    STATES,
    /** In scheduled commands, and as digests in outcomes. */
    REQUESTS,
    /** In outcomes. */
    REPLIES,
    /** In the journals of processes, and in the results of steps. */
    MESSAGES;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
