package dev.parvi.http.streams;

import dev.parvi.http.streams.EntityHistory.PastEvent;
import java.util.List;

/** The events after the revision that a reader has reached were removed. */
public final class HistoryGap extends RuntimeException {
    private HistoryGap(String reason) {
        super(reason, null, false, false);
    }

    /** Returns events that were read after a revision. Throws if some before them are missing, unless the reader begins with the first one. */
    static List<PastEvent> requireNone(long after, List<PastEvent> events) {
        if (after == 0 || events.isEmpty() || !events.get(0).followsRemoved()) return events;
        throw new HistoryGap("the events after revision " + after + " and before "
                + events.get(0).revision()
                + " were removed; start again with snapshot=true, or with a query and the events after its ETag");
    }
}
