package dev.parvi.core.membership;

import dev.parvi.protobuf.Suspect;

/**
 * Code that can be quarantined.
 *
 * @param entity the id of the entity, including its type
 * @param consumer the consumer or process whose code handles events of the entity; empty for the code of the entity itself
 */
public record CodeSubject(String entity, String consumer) {
    public static CodeSubject of(String entity) {
        return new CodeSubject(entity, "");
    }

    public static CodeSubject of(Suspect suspect) {
        return new CodeSubject(suspect.getEntity(), suspect.getConsumer());
    }

    /** Returns a description without control characters, which is safe in a line of the log. */
    @Override
    public String toString() {
        return (consumer.isEmpty() ? "" : consumer + " for ") + entity.replaceAll("\\p{Cc}", "?");
    }
}
