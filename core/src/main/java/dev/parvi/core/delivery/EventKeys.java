package dev.parvi.core.delivery;

import com.google.protobuf.StringValue;
import dev.parvi.core.logs.Logs;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.Origin;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.entity.keys.WebhookKeys;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * The keys by which other systems recognize an event. A key contains the event's <i>name</i>, an identifier that survives a restore from a backup: if
 * the restore loses the event and its command is repeated, the new event has the same name. For an event without a name, the key contains the
 * revision instead.
 *
 * <p>The idempotency keys of a consumer's commands always contain the revision, because the outcomes that are already stored have such keys. These
 * keys need not survive a restore: a restore that loses the event also loses the outcomes. A command passes the event's name on in its
 * {@linkplain dev.parvi.entity.EntityCommand#causeKey cause key}, and the receiver derives the names of its own events from that key. The names of
 * all events of a process therefore derive from the command that has started the process.
 */
public final class EventKeys {
    /**
     * Matches a key that is safe in an HTTP header. HTTP clients replace or refuse other characters, and drop spaces at the ends. Many providers
     * allow at most 255 characters.
     */
    private static final Pattern FITS_HEADER = Pattern.compile("[!-~][ -~]{0,253}[!-~]");

    private EventKeys() {}

    /** Returns what the consumer gets as {@link dev.parvi.entity.EventContext#key}. */
    public static String external(String consumer, Logs.Entry event) {
        var key = of(consumer, event);
        if (!event.event().getShortKeys() || FITS_HEADER.matcher(key).matches()) return key;
        return "event-"
                + HexFormat.of()
                        .formatHex(OutcomeRecords.digest(StringValue.of(key)).toByteArray());
    }

    /** Returns whether the key is a digest in place of the full key. Every full key has a slash, and a digest has none. */
    static boolean isShortened(String key) {
        return !key.contains("/");
    }

    /** Returns the full key, which is never shortened to a digest. Cause keys and the keys of webhooks are derived from it. */
    public static String of(String consumer, Logs.Entry event) {
        if (!isNamed(event))
            return Origin.ofEvent(consumer, event.shownRevision(), event.log()).name();
        // Providers limit the length of keys, and databases may ignore case. Base 36 is short and has no upper case.
        var name = new BigInteger(1, event.event().getName().toByteArray()).toString(Character.MAX_RADIX);
        return consumer + "/" + name + "/" + event.log();
    }

    /** Returns the id that a webhook sends with the event. */
    public static String ofWebhook(String consumer, EventContext context) {
        if (!(context instanceof DeliveryContext delivery)) return WebhookKeys.of(context.key(), context.time());
        var key = of(consumer, delivery.stored());
        return isNamed(delivery.stored()) ? WebhookKeys.of(key) : WebhookKeys.of(key, context.time());
    }

    /** Returns whether the consumer gets the same key if the event's command is repeated after a restore. */
    public static boolean isRepeatable(String consumer, Logs.Entry event) {
        return isNamed(event)
                && (event.event().getShortKeys()
                        || FITS_HEADER.matcher(of(consumer, event)).matches());
    }

    /** Returns whether the event has the same full key if its command is repeated after a restore. */
    public static boolean isNamed(Logs.Entry event) {
        return !event.event().getName().isEmpty();
    }
}
