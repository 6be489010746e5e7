package dev.parvi.core.ownership;

import dev.parvi.protobuf.Suspect;

/**
 * Code that can be quarantined.
 *
 * @param entity the id with the type
 * @param consumer the consumer or process whose code handles events of the entity; empty for the code of the entity itself
 */
public record Subject(String entity, String consumer) {
    public static Subject of(String entity) {
        return new Subject(entity, "");
    }

    public static Subject of(Suspect suspect) {
        return new Subject(suspect.getEntity(), suspect.getConsumer());
    }

    /** Returns words that are safe in a line of the log. */
    @Override
    public String toString() {
        return (consumer.isEmpty() ? "" : consumer + " for ") + entity.replaceAll("\\p{Cc}", "?");
    }
}
