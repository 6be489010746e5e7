package dev.parvi.testkit.simulation.checks;

/**
 * An event for one consumer.
 *
 * @param entity the id with the type
 */
public record Delivered(String consumer, String entity, long revision) {
    Delivered at(long otherRevision) {
        return new Delivered(consumer, entity, otherRevision);
    }

    @Override
    public String toString() {
        return "revision " + revision + " of " + entity + " for " + consumer;
    }
}
