package dev.parvi.entity.util;

/** The reasons by which a sender recognizes a limit of Parvi. Nodes of different releases exchange them, so they must not change. */
public final class Refusals {
    private Refusals() {}

    /** @param process its id with the type */
    public static String fullMailbox(String process) {
        return "the mailbox of " + process + " is full";
    }
}
