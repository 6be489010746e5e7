package dev.parvi.core.logs;

import dev.parvi.entity.EntityType;

/** Why stored data of an entity is removed. */
public enum RemovalReason {
    /** The entity has a tombstone. */
    DELETION("the purge"),
    /** The entity has forgotten its past, by a command or because it has expired. */
    ERASURE("the erasure"),
    /** The data is older than the option {@code keep}. */
    AGE("the removal"),
    /** The type has got one of the options for removals. Copies of its replies outside of its own logs would outlive them. */
    NEW_OPTION("the removal");

    private final String subject;

    RemovalReason(String subject) {
        this.subject = subject;
    }

    /** Returns whether entities of the type can lose data. */
    public static boolean anyAppliesTo(EntityType<?, ?> type) {
        return type.deletion().isPresent() || type.retention().isDeclared();
    }

    /** Returns whether an event has decided it. Such a removal is done completely, or waits. */
    public boolean isPurge() {
        return this == DELETION || this == ERASURE;
    }

    /** Returns the removal as the subject of a sentence. */
    public String subject() {
        return subject;
    }
}
