package dev.parvi.sharding;

import static dev.parvi.entity.LedgerCommands.command;

import dev.parvi.entity.EntityCommand;
import org.apache.pekko.actor.ActorRef;

/** Creates pending commands for tests. */
final class PendingCommands {
    private PendingCommands() {}

    /** Returns a command that the shard has just delivered. */
    static TimedCommand delivered(EntityCommand command) {
        return new TimedCommand(command, System.nanoTime());
    }

    /** Returns a command without a waiting caller, for the entity with this name. */
    static PendingCommand named(String id) {
        return new PendingCommand(
                ActorRef.noSender(), delivered(command(id, "Add", 1, "")), "ledger/" + id, System.nanoTime());
    }
}
