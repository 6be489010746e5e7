package dev.parvi.persistence.pekkojournal;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Says which events the projections of the old application have not handled.
 *
 * @param current the projections that have handled all events
 * @param unchecked a sentence for each projection or table that could not be checked
 * @param isFailure whether work would be left behind. While the application runs, events count only after a minute
 */
public record ProjectionReport(List<Backlog> behind, List<String> current, List<String> unchecked, boolean isFailure) {
    /**
     * The events that one projection has not handled.
     *
     * @param eventsByTag their numbers
     */
    public record Backlog(String projection, Map<String, Long> eventsByTag, Instant oldest) {
        public long events() {
            return eventsByTag.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    public long events() {
        return behind.stream().mapToLong(Backlog::events).sum();
    }
}
