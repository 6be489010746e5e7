package dev.parvi.entity;

import dev.parvi.protobuf.OutcomeRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The times of idempotency keys. An entity refuses an unknown key if it has removed the outcome of a key with the same or a later time. A
 * client's key has a time if it is a UUID of version 7 (RFC 9562), or begins with the key of a webhook. Any other key leaves a digest.
 *
 * @hidden Not for applications. Generated clients call {@link #newKey(Instant)}.
 */
public final class KeyTimes {
    /** The time of a key that has none. */
    public static final long NONE = 0;

    private static final Pattern UUID_7 = Pattern.compile(
            "~?(\\p{XDigit}{8})-(\\p{XDigit}{4})-7\\p{XDigit}{3}-[89abAB]\\p{XDigit}{3}-\\p{XDigit}{12}");

    /** The start of a key that follows from a webhook. Its groups are the name of the event, and the time in that. */
    public static final Pattern WEBHOOK = Pattern.compile("\"?parvi-webhook-((\\d{1,15})-[0-9a-f]{32})");

    private static final Pattern RECORD = Pattern.compile("\\.kafka/.*/(-?\\d{1,19})");

    /** An outcome remains until the time of its key is old. A later time than this comes from a wrong clock, and does not count. */
    private static final Duration AHEAD_MAX = Duration.ofDays(1);

    /** How much later than its outcome the key of another node may be, if the outcome does not say. */
    private static final Duration SKEW_MAX = Duration.ofMinutes(10);

    private KeyTimes() {}

    /** Returns a new key with this time and 74 random bits. */
    public static String newKey(Instant time) {
        return newKey(time, UUID.randomUUID());
    }

    /** Returns the key with this time and the other bits of a UUID of version 4. */
    public static String newKey(Instant time, UUID random) {
        var high = time.toEpochMilli() << 16 | 0x7000 | random.getMostSignificantBits() & 0xfff;
        return new UUID(high, random.getLeastSignificantBits()).toString();
    }

    /** Returns the time of the command's key in milliseconds since 1970. The command of a consumer always has one. */
    public static long of(EntityCommand command, Instant now) {
        var given = command.keyTime().toEpochMilli();
        if (command.origin().event().isPresent())
            return Math.max(1, Math.max(given, command.notBefore().toEpochMilli()));
        return plausible(given > NONE ? given : inKey(command.idempotencyKey()), now.toEpochMilli());
    }

    /** Returns the time of the outcome's key, or a later one. The outcome may be from before its type had retention. */
    public static long of(OutcomeRecord outcome) {
        if (outcome.getKeyMillis() != NONE) return outcome.getKeyMillis();
        var origin = Origin.of(outcome);
        var decided = outcome.getTimeMillis();
        if (!origin.hasFinalOutcomes() || origin.isWebhook())
            return plausible(inKey(outcome.getIdempotencyKey()), decided);
        var record = RECORD.matcher(origin.name());
        return record.matches() && plausible(Long.parseLong(record.group(1)), decided) <= NONE
                ? NONE
                : decided + SKEW_MAX.toMillis();
    }

    /** Returns whether no time can stand for the key of this outcome after its removal. */
    public static boolean needsDigest(OutcomeRecord outcome) {
        return of(outcome) == NONE || hasChosenKey(outcome);
    }

    /** An outcome without content may lack its key. */
    public static boolean hasChosenKey(OutcomeRecord outcome) {
        return outcome.getRequestDigest().isEmpty()
                ? outcome.getKeyChosen()
                : isChosen(outcome.getIdempotencyKey(), Origin.of(outcome));
    }

    /** Returns whether a consumer or connector has chosen the key. It may send the same for another event or record, with that one's time. */
    public static boolean isChosen(String key, Origin origin) {
        if (origin.sender() == Origin.Sender.CONNECTOR)
            return !key.startsWith(origin.name().substring(1));
        return origin.event()
                .filter(event -> !key.startsWith(origin.name() + "/") && !isOfTimer(key, event))
                .isPresent();
    }

    /** The key of a recurring command has 0 in place of the revision. */
    private static boolean isOfTimer(String key, Origin.Event event) {
        return key.startsWith(event.consumer() + "/" + event.revision() + "@")
                || key.startsWith(event.consumer() + "/0@");
    }

    /** Returns the time in a client's key, or {@link #NONE}. */
    public static long inKey(String key) {
        var uuid = UUID_7.matcher(KeySpelling.unquoted(key));
        if (uuid.matches()) return Long.parseLong(uuid.group(1) + uuid.group(2), 16);
        var webhook = WEBHOOK.matcher(key);
        return webhook.lookingAt() ? Long.parseLong(webhook.group(2)) : NONE;
    }

    private static long plausible(long millis, long nowMillis) {
        return millis > nowMillis + AHEAD_MAX.toMillis() ? NONE : millis;
    }
}
