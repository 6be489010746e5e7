package dev.parvi.entity.keys;

import com.google.protobuf.StringValue;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.ErasedReply;
import dev.parvi.entity.KeyTimes;
import dev.parvi.entity.Origin;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.entity.Rejection;
import java.time.Instant;
import java.util.HexFormat;

/**
 * The idempotency keys that webhooks send. A receiver acts on rejections as a consumer does, and gets an event again after a failure. A client's
 * command whose key begins with such a key therefore has one outcome, like the command of a connector.
 *
 * <p>Any client can write such a key, so it must not affect others. It names no event for which a purge would wait, and its origin has the
 * principal. The command of another caller never takes the place of the receiver's, and {@linkplain OutcomeRecords#prevents prevents} it only if it is the same.
 */
public final class WebhookKeys {
    private static final String PREFIX = "parvi-webhook-";

    private WebhookKeys() {}

    /** Returns the key for an event. It has a digest of the consumer's key, because the id in that may have any characters. */
    public static String of(String keyOfConsumer, Instant eventTime) {
        return PREFIX + Math.max(1, eventTime.toEpochMilli()) + "-" + digest(keyOfConsumer);
    }

    /** Returns the key for an event that has a name. It has no time, because a repetition of the event after a restore has another. */
    public static String of(String keyOfConsumer) {
        return PREFIX + KeyTimes.NONE + "-" + digest(keyOfConsumer);
    }

    /** Returns a client's command with the origin of its key. */
    public static EntityCommand withOrigin(EntityCommand command) {
        var origin = originOf(command.idempotencyKey(), command.principal());
        return origin.isWebhook() ? command.withOrigin(origin) : command;
    }

    /** Returns the origin of a client's command with this key. It outlasts an erasure, so it has only a digest of the principal. */
    public static Origin originOf(String key, String principal) {
        if (!key.contains(PREFIX)) return Origin.CLIENT;
        var parts = KeyTimes.WEBHOOK.matcher(key);
        return parts.lookingAt() ? Origin.ofWebhook(digest(parts.group(1) + principal)) : Origin.CLIENT;
    }

    /** Returns what a client gets. Unlike a consumer, it is not prevented from acting on a reply that an erasure has emptied. */
    public static CommandOutcome forClient(CommandOutcome.Completed completed) {
        return ErasedReply.in(completed).isEmpty()
                ? completed
                : Rejection.of(
                        Rejection.Code.KEY_EXPIRED,
                        "an earlier attempt was executed, and its reply was removed with the data of the entity");
    }

    private static String digest(String text) {
        return HexFormat.of()
                .formatHex(OutcomeRecords.digest(StringValue.of(text)).toByteArray());
    }
}
