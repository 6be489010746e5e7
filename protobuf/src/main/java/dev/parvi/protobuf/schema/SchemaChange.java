package dev.parvi.protobuf.schema;

import com.google.protobuf.ByteString;
import java.util.function.BiPredicate;

/**
 * A change after which stored messages would be misread, or not read at all.
 *
 * @param file the {@code .proto} file
 * @param type the full name of the message, enum or service
 * @param number the number of the field or value; 0 if the change concerns the whole type
 * @param rpc the rpc whose requests or replies have changed; empty for events
 * @param what the change, without a full stop
 * @param instead what to do instead
 * @param concerns whether a stored message has data that the change affects. Takes the type name of an event, or the rpc, and the message
 */
public record SchemaChange(
        String file,
        String type,
        int number,
        String rpc,
        String what,
        String instead,
        Kind kind,
        BiPredicate<String, ByteString> concerns) {

    /** What follows from a change. */
    public enum Kind {
        /**
         * The release lacks something. One that has run before may be started again nevertheless, as in a rolling update. It then rejects
         * commands for entities with newer events, or misses what only the newer release can express.
         */
        LACKING,
        /** A state has lost a field. Like {@link #LACKING}, but it matters only if a checkpoint has a value. */
        DROPPED,
        /** Stored data gets another meaning. */
        MISREAD,
        /** Stored data gets another meaning, and the same values get another encoding. */
        RENUMBERED
    }

    @Override
    public String toString() {
        return file + ": " + what + "; " + instead;
    }
}
