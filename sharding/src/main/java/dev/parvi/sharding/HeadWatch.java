package dev.parvi.sharding;

/**
 * Requests a reply as soon as an entity has stored events beyond a shown revision. The sender repeats the request after the deadline.
 *
 * @param awaitsEnd whether the events of a process that still runs are of no interest
 */
record HeadWatch(String type, String id, long beyond, long deadlineMillis, boolean awaitsEnd) {
    HeadWatch(String type, String id, long beyond, long deadlineMillis) {
        this(type, id, beyond, deadlineMillis, false);
    }

    boolean isDue(long head, boolean hasEnded) {
        return head > beyond && (hasEnded || !awaitsEnd);
    }

    /** The revision of the last event that an entity has stored, as known to its owner. */
    record Reply(String type, String id, long revision) {
        /** The owner has not read the entity. This is lower than every revision, so the sender asks again. */
        static final long UNKNOWN = -1;
    }
}
