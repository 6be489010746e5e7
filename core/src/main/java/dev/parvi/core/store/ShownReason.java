package dev.parvi.core.store;

import dev.parvi.entity.NotServing;
import java.util.Objects;
import java.util.stream.Stream;

/** Marks a reason of a store that clients may see. Other messages of a store can name its file or address, and are only for the log. */
public final class ShownReason extends RuntimeException {
    private static final int CAUSES_MAX = 10;

    private ShownReason(String reason, Throwable cause) {
        super(reason, cause, false, false);
    }

    /** Returns the failure with which a store refuses a request. Clients may be shown this reason, unlike the text of the cause. */
    public static NotServing refusal(String reason, Throwable cause) {
        return new NotServing(reason, new ShownReason(reason, cause));
    }

    /** Returns the refusal for a client: the text, and the reason for the failure if that may be shown. */
    public static NotServing forClient(String text, Throwable failure) {
        var reason = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .filter(ShownReason.class::isInstance)
                .findFirst();
        return new NotServing(
                text + reason.map(found -> ": " + found.getMessage()).orElse(""), failure);
    }
}
