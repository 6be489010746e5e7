package dev.parvi.persistence;

import dev.parvi.entity.text.Passwords;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A store cannot be opened. The message is one sentence for operators that says what is wrong, and where. */
public final class UnusableStore extends RuntimeException {
    private static final Logger LOG = LoggerFactory.getLogger(EventStore.class);
    private static final long PAUSE_MILLIS = 1_000;

    private boolean isWrongSetting;

    public UnusableStore(String message) {
        super(Passwords.masked(message));
    }

    public UnusableStore(String message, Throwable cause) {
        super(Passwords.masked(message), cause);
    }

    /** Returns the failure for a setting that cannot work, however long a node waits. */
    public static UnusableStore ofSetting(String message) {
        var failure = new UnusableStore(message);
        failure.isWrongSetting = true;
        return failure;
    }

    public boolean isWrongSetting() {
        return isWrongSetting;
    }

    /** Retries for this time as long as the store is unusable, then throws the exception. Logs each new reason. */
    public static <T> T retryFor(Supplier<T> opening, Duration longest) {
        var begin = System.nanoTime();
        var logged = "";
        while (true) {
            try {
                return opening.get();
            } catch (UnusableStore failure) {
                if (failure.isWrongSetting || System.nanoTime() - begin >= longest.toNanos()) throw failure;
                var reason = String.valueOf(failure.getMessage());
                if (!reason.equals(logged))
                    LOG.warn("the store is not available yet, waiting up to {} s: {}", longest.toSeconds(), reason);
                logged = reason;
                pause(failure);
            }
        }
    }

    private static void pause(UnusableStore failure) {
        try {
            Thread.sleep(PAUSE_MILLIS);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            throw failure;
        }
    }
}
