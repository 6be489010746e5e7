package dev.parvi.core.delivery;

import dev.parvi.core.logs.Logs;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.Origin;
import dev.parvi.entity.keys.WebhookKeys;
import java.math.BigInteger;

/**
 * The keys by which other systems recognize an event. They contain its name, which it has again if a restore loses it and its command is repeated. An
 * event without a name, such as one of an earlier release, has its revision in that place.
 *
 * <p>The idempotency keys of a consumer's commands always contain the revision, because earlier releases must find their outcomes after a rollback. A
 * restore loses these outcomes together with the event. The name reaches the receiver in the command's {@linkplain
 * dev.parvi.entity.EntityCommand#causeKey cause key}, and so the events of a whole process are named by the command that has started it.
 */
public final class EventKeys {
    private EventKeys() {}

    /** Returns what the consumer gets as {@link dev.parvi.entity.EventContext#key}. */
    public static String of(String consumer, Logs.Entry event) {
        if (!isNamed(event))
            return Origin.ofEvent(consumer, event.shownRevision(), event.log()).name();
        // As short as possible without upper case: providers limit keys, and databases may ignore case.
        var name = new BigInteger(1, event.event().getName().toByteArray()).toString(Character.MAX_RADIX);
        return consumer + "/" + name + "/" + event.log();
    }

    /** Returns the id that a webhook sends with the event. */
    public static String ofWebhook(EventContext context) {
        return context instanceof DeliveryContext delivery && isNamed(delivery.stored())
                ? WebhookKeys.of(context.key())
                : WebhookKeys.of(context.key(), context.time());
    }

    /** Returns whether the event has the same keys if its command is repeated after a restore. */
    public static boolean isNamed(Logs.Entry event) {
        return !event.event().getName().isEmpty();
    }
}
