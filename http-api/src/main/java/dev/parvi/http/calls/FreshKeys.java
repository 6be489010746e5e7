package dev.parvi.http.calls;

import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.KeyTimes;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Generates idempotency keys for clients that send none. A key consists of 64 random bits of this process, and a counter scrambled by a
 * bijection. Two keys of one process are never equal. Keys of different processes collide as rarely as 64 random bits.
 */
public final class FreshKeys {
    private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();

    private final long process;
    private final AtomicLong counter;

    public FreshKeys() {
        var random = new SecureRandom();
        this.process = random.nextLong();
        this.counter = new AtomicLong(random.nextLong());
    }

    /** Returns a key for a command to this type. It contains its time if the type can remove outcomes. */
    public String next(EntityType<?, ?> type) {
        return type.retention().isDeclared()
                ? EntityCommand.GENERATED_KEY_PREFIX + KeyTimes.newKey(Instant.now())
                : next();
    }

    /** Returns a key of 23 characters. */
    String next() {
        var bytes = ByteBuffer.allocate(16).putLong(process).putLong(scrambled(counter.getAndIncrement()));
        return EntityCommand.GENERATED_KEY_PREFIX + ENCODER.encodeToString(bytes.array());
    }

    /** The finalizer of SplitMix64 (Steele, Lea, Flood 2014), a bijection. */
    private static long scrambled(long value) {
        var a = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        var b = (a ^ (a >>> 27)) * 0x94d049bb133111ebL;
        return b ^ (b >>> 31);
    }
}
