package dev.parvi.sharding;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the decided commands of one entity that store nothing, and whose outcomes are only sent if no other node has changed the entity. This
 * is so if the revision in the store is not beyond that of this node, once its own events are stored. Most entities never have any.
 */
final class Confirmations {
    private static final long NOT_READ = Long.MAX_VALUE;

    /** Each entry has the revision that the store had after the command was decided. */
    private @Nullable Map<PendingCommand, Long> waiting;

    void add(PendingCommand decided) {
        if (waiting == null) waiting = new LinkedHashMap<>(2);
        waiting.put(decided, NOT_READ);
    }

    /** Records the revision of the store. Returns false if the command does not wait here, for example because the actor has restarted. */
    boolean onRead(PendingCommand decided, long revision) {
        return waiting != null && waiting.replace(decided, revision) != null;
    }

    /** Removes the commands that are confirmed by this revision of the node, and passes them to the consumer. */
    void onStored(long revision, Consumer<PendingCommand> onConfirmed) {
        if (waiting == null) return;
        var confirmed = waiting.entrySet().stream()
                .filter(each -> each.getValue() <= revision)
                .map(Map.Entry::getKey)
                .toList();
        confirmed.forEach(waiting::remove);
        confirmed.forEach(onConfirmed);
    }

    /** Returns whether the store has, or had, a revision beyond those that are confirmed. */
    boolean isOutdated() {
        return waiting != null && waiting.values().stream().anyMatch(revision -> revision != NOT_READ);
    }

    void remove(PendingCommand decided) {
        if (waiting != null) waiting.remove(decided);
    }

    /** Removes all commands, and passes them to the consumer. */
    void abandon(Consumer<PendingCommand> onAbandoned) {
        var all = waiting == null ? List.<PendingCommand>of() : List.copyOf(waiting.keySet());
        waiting = null;
        all.forEach(onAbandoned);
    }
}
