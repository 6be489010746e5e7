package dev.parvi.core.process;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The future for the outcome of a command, or a stage that the function derives from such a future. It records whether the function has read it, so
 * that an ignored failure can be detected. Not thread-safe.
 */
final class CommandFuture<T> extends CompletableFuture<T> {
    private final Consumer<CompletableFuture<?>> onWait;
    private final List<CommandFuture<?>> derived = new ArrayList<>();
    private boolean isRead;

    /** @param onWait completes a future for which the function waits, or throws */
    CommandFuture(Consumer<CompletableFuture<?>> onWait) {
        this.onWait = onWait;
    }

    /** Returns whether this has ended in a failure that the function has neither read nor handled. */
    boolean isDroppedFailure() {
        return withDerived().noneMatch(each -> each.isRead)
                && withDerived().anyMatch(each -> each.derived.isEmpty() && each.isCompletedExceptionally());
    }

    private Stream<CommandFuture<?>> withDerived() {
        return Stream.concat(Stream.of(this), derived.stream().flatMap(CommandFuture::withDerived));
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        var next = new CommandFuture<U>(onWait);
        derived.add(next);
        return next;
    }

    @Override
    public T join() {
        read();
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        read();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException {
        return get();
    }

    private void read() {
        if (!isDone()) onWait.accept(this);
        isRead = true;
    }
}
