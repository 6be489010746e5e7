package dev.parvi.sharding;

/** Requests a reply as soon as an entity has stored events beyond a shown revision. The sender repeats the request after the deadline. */
record HeadWatch(String type, String id, long beyond, long deadlineMillis) {

    /** The revision of the last event that an entity has stored, as known to its owner. */
    record Reply(String type, String id, long revision) {}
}
