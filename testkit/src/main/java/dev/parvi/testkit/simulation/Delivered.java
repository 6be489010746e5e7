package dev.parvi.testkit.simulation;

import dev.parvi.entity.Origin;

/**
 * An event for one consumer.
 *
 * @param entity the id with the type
 */
record Delivered(String consumer, String entity, long revision) {
    Origin origin() {
        return Origin.ofEvent(consumer, revision, entity);
    }

    Delivered at(long otherRevision) {
        return new Delivered(consumer, entity, otherRevision);
    }

    @Override
    public String toString() {
        return "revision " + revision + " of " + entity + " for " + consumer;
    }
}
