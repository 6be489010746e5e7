package dev.parvi.sharding.explain;

import dev.parvi.protobuf.CommandView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the times of the last commands of one entity. Those of answered commands are numbers in an array: as objects, they would live for
 * seconds, so that the garbage collector would copy each of them several times. Not thread-safe.
 */
public final class LastCommands {
    private static final int KEPT = 8;

    private long count;
    /** The commands that are not answered yet. */
    private @Nullable CommandTimes[] unanswered = new CommandTimes[1];

    private long[] numbers = new long[CommandTimes.SAVED];
    /** The method and the outcome of each answered command. */
    private String[] words = {"", ""};

    /** Returns the number of commands so far. */
    public long count() {
        return count;
    }

    /** Adds a command that the entity has started to process. */
    public void add(CommandTimes command) {
        if (count == unanswered.length && count < KEPT) grow();
        unanswered[(int) (count % unanswered.length)] = command;
        count++;
    }

    /** Records that the command was answered. Does nothing if it was added too long ago. */
    public void onAnswered(CommandTimes command) {
        for (var n = 0; n < unanswered.length; n++) {
            if (unanswered[n] != command) continue;
            unanswered[n] = null;
            command.save(numbers, n * CommandTimes.SAVED);
            setWord(2 * n, command.method());
            setWord(2 * n + 1, command.outcome());
        }
    }

    /** Returns the commands, the latest first. */
    public List<CommandView> view(Now now) {
        var views = new ArrayList<CommandView>();
        for (var back = 1; back <= Math.min(count, unanswered.length); back++) {
            var n = (int) ((count - back) % unanswered.length);
            var running = unanswered[n];
            var times = running != null
                    ? running
                    : new CommandTimes(words[2 * n], words[2 * n + 1], numbers, n * CommandTimes.SAVED);
            views.add(times.view(now));
        }
        return views;
    }

    /**
     * Most strings are the same as before. Comparing them costs less than the garbage collector's write barrier for
     * each changed reference.
     */
    @SuppressWarnings("ReferenceEquality")
    private void setWord(int index, String word) {
        if (words[index] != word) words[index] = word;
    }

    private void grow() {
        var size = 2 * unanswered.length;
        unanswered = Arrays.copyOf(unanswered, size);
        numbers = Arrays.copyOf(numbers, size * CommandTimes.SAVED);
        words = Arrays.copyOf(words, 2 * size);
        Arrays.fill(words, size, 2 * size, "");
    }
}
