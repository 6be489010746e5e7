package dev.parvi.persistence.cassandra.epochs;

import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Identifies an append by the state in which it leaves its partition.
 *
 * @param owner null in partitions of schema version 2
 */
public record AppendId(@Nullable UUID owner, String entity, long bucket, long term, long head, long epoch) {
    /** Returns a name without the id of the entity, which may have to be erased. Stored data depends on it. */
    UUID digest() {
        var text = owner + " " + bucket + " " + term + " " + head + " " + epoch + " " + entity;
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
    }
}
