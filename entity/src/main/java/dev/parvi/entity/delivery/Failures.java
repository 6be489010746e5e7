package dev.parvi.entity.delivery;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Reads the failures of futures. */
final class Failures {
    private Failures() {}

    /** Returns the failure of a future that is done, or null if it has a result. */
    static @Nullable Throwable of(CompletableFuture<?> done) {
        return done.isCompletedExceptionally()
                ? cause(done.handle((result, failure) -> failure).join())
                : null;
    }

    static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
