package dev.parvi.testkit.simulation.memory;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import java.util.function.Consumer;

/** One attempt of a command or query at a node. */
public final class Pending {
    public static final long UNDECIDED = -1;

    private final EntityCommand command;
    private final Consumer<CommandOutcome> sender;
    private final long acknowledged;
    private long decidedAt = UNDECIDED;

    /** @param acknowledged the last revision of the entity that was acknowledged before the attempt began */
    public Pending(EntityCommand command, Consumer<CommandOutcome> sender, long acknowledged) {
        this.command = command;
        this.sender = sender;
        this.acknowledged = acknowledged;
    }

    public EntityCommand command() {
        return command;
    }

    public Consumer<CommandOutcome> sender() {
        return sender;
    }

    public long acknowledged() {
        return acknowledged;
    }

    void onDeciding(long revision) {
        decidedAt = revision;
    }

    /** Returns the revision on which it was decided, or {@link #UNDECIDED} if its outcome was found in the store. */
    public long decidedAt() {
        return decidedAt;
    }
}
