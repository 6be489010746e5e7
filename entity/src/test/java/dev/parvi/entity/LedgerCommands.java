package dev.parvi.entity;

import com.google.protobuf.Empty;
import dev.parvi.entity.keys.WebhookKeys;
import java.time.Instant;
import java.util.Objects;

/** Creates commands for the test entity. */
public final class LedgerCommands {
    private LedgerCommands() {}

    public static EntityCommand command(String id, String method, long amount, String key) {
        return command(
                id,
                method,
                amount,
                key,
                EntityCommand.ANY_REVISION,
                Instant.now().plusSeconds(30));
    }

    public static EntityCommand command(
            String id, String method, long amount, String key, long expectedRevision, Instant deadline) {
        return new EntityCommand(
                Ledger.TYPE,
                id,
                Objects.requireNonNull(Ledger.TYPE.method(method)),
                Amount.newBuilder().setAmount(amount).build(),
                key,
                false,
                expectedRevision,
                deadline,
                "",
                "");
    }

    public static EntityCommand deletion(String id, String key) {
        return deletion(id, key, EntityCommand.ANY_REVISION, Instant.now().plusSeconds(30));
    }

    public static EntityCommand deletion(String id, String key, long expectedRevision, Instant deadline) {
        return new EntityCommand(
                Ledger.TYPE,
                id,
                Ledger.TYPE.deletion().orElseThrow(),
                Empty.getDefaultInstance(),
                key,
                false,
                expectedRevision,
                deadline,
                "",
                "");
    }

    /** Returns the command as a node passes it on for a client that has signed in. */
    public static EntityCommand as(String principal, EntityCommand command) {
        return WebhookKeys.withOrigin(new EntityCommand(
                command.type(),
                command.id(),
                command.method(),
                command.request(),
                command.idempotencyKey(),
                false,
                command.expectedRevision(),
                command.deadline(),
                principal,
                ""));
    }

    /** Returns a command whose key was never used before. */
    public static EntityCommand fresh(String id, String method, long amount, String key) {
        return command(id, method, amount, key).withKey(key, true);
    }
}
