package dev.parvi.core.outcomes;

import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides for one node which entities are {@linkplain Sequencer#presumeNew presumed to be new}, and so are not read from the store before their first
 * command. Thread-safe.
 *
 * <p>If such a process already exists, the store refuses the append of its start, and the command is retried. After such a wrong presumption, all
 * processes of that type are read from the store for a while. That lets the retry succeed, and keeps a client that repeats many old requests from
 * slowing down the writes of others.
 */
public final class NewProcesses {
    /** The failure that stops a presumed new entity if the append of its start is fenced, or if its first command is not a start. */
    public static final NotServing WRONG = new NotServing("the process may have events that this copy has not read");

    private static final Duration READ_FOR = Duration.ofSeconds(30);

    private final Map<String, Long> wrongAtByType = new ConcurrentHashMap<>();

    /** @param first the command for which an entity is about to be loaded */
    public boolean presumes(EntityCommand first, long uptimeMillis) {
        if (!isStart(first)) return false;
        var wrongAt = wrongAtByType.get(first.type().name());
        return wrongAt == null || uptimeMillis - wrongAt >= READ_FOR.toMillis();
    }

    /** Records that an entity has stopped before the store had confirmed that it is new. */
    public void onWrong(String type, long uptimeMillis) {
        wrongAtByType.put(type, uptimeMillis);
    }

    /**
     * Returns whether a client starts a process with this command. A start by a consumer or a process does not count: its earlier outcome must be
     * looked up, so the store is read anyway.
     */
    static boolean isStart(EntityCommand command) {
        return command.type().isRun(command.method()) && !command.hasFinalOutcome();
    }
}
