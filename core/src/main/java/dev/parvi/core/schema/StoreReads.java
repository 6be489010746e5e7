package dev.parvi.core.schema;

import dev.parvi.persistence.UnusableStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for the store. */
public final class StoreReads {
    private static final long SECONDS_MAX = 30;

    private StoreReads() {}

    public static <T> T get(CompletableFuture<T> answer) {
        try {
            return answer.get(SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException failure) {
            var cause = failure.getCause() == null ? failure : failure.getCause();
            throw new UnusableStore("the schemas of its events cannot be compared: " + cause.getMessage(), cause);
        } catch (TimeoutException noResponse) {
            throw new UnusableStore("the store did not respond within " + SECONDS_MAX + " s", noResponse);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new UnusableStore("the node was stopped while it compared the schemas of its events", interrupted);
        }
    }
}
