package dev.parvi.sharding;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A command in the mailbox of its entity.
 *
 * @param atNanos the time of its arrival there, in {@link System#nanoTime()}
 * @param caller receives the outcome of a direct call on the entity's thread; null if the sender of the message does
 */
record TimedCommand(
        EntityCommand command, long atNanos, @Nullable Consumer<CommandOutcome> caller) {
    /** Creates a command that a shard delivers. */
    TimedCommand(EntityCommand command, long atNanos) {
        this(command, atNanos, null);
    }
}
