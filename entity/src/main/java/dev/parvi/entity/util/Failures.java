package dev.parvi.entity.util;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Reads the failures of futures. */
public final class Failures {
    private Failures() {}

    /** Returns the failure of a future, or null if it has not failed. */
    public static @Nullable Throwable of(CompletableFuture<?> done) {
        return done.isCompletedExceptionally()
                ? cause(done.handle((result, failure) -> failure).join())
                : null;
    }

    /** Returns the failure without the exception in which a future has wrapped it. */
    public static Throwable cause(Throwable failure) {
        var isWrapper = failure instanceof CompletionException || failure instanceof ExecutionException;
        return isWrapper && failure.getCause() != null ? failure.getCause() : failure;
    }

    /** Returns the result like {@code join}, but ends if the thread is interrupted, and throws an unchecked failure as it is. */
    public static <T> T await(CompletableFuture<T> work) {
        try {
            return work.get();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new CompletionException(interrupted);
        } catch (ExecutionException failed) {
            var cause = cause(failed);
            if (cause instanceof Error error) throw error;
            throw cause instanceof RuntimeException unchecked ? unchecked : new CompletionException(cause);
        }
    }
}
