package dev.parvi.entity.util;

/** The reasons by which a sender recognizes a limit of Parvi. Nodes of different releases exchange them, so they must not change. */
public final class Refusals {
    public static final String REQUEST_TOO_LONG = "the request is too long to be sent between nodes";

    private Refusals() {}

    /** @param process its id with the type */
    public static String fullMailbox(String process) {
        return "the mailbox of " + process + " is full";
    }
}
