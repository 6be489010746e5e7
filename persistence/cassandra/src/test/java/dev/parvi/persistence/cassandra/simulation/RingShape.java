package dev.parvi.persistence.cassandra.simulation;

/** The racks of the servers of a ring, a letter for each. */
enum RingShape {
    THREE("abc"),
    FOUR_IN_THREE_RACKS("abcc"),
    FIVE_IN_ONE_RACK("aaaaa"),
    SIX_IN_THREE_RACKS("abcabc");

    final String racks;

    RingShape(String racks) {
        this.racks = racks;
    }
}
