package dev.parvi.client;

import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;

/**
 * Commands and queries for any entities, which are sent in one request. Each has its own outcome, so a batch is no transaction. The calls for one entity run
 * in their order, and only the unanswered calls are repeated. Not thread-safe.
 *
 * <pre>{@code
 * var batch = parvi.batch();
 * var deposited = batch.add(alice.deposit(request));
 * var balance = batch.add(bob.get(query));
 * var failures = batch.send();
 * balance.join().value();  // right: after send. Before it, this would wait for ever
 * }</pre>
 */
public final class Batch {
    private static final int CALLS_MAX = 1_000;

    private final ParviClient parvi;
    private final List<Added<?>> added = new ArrayList<>();
    private boolean isSent;

    Batch(ParviClient parvi) {
        this.parvi = parvi;
    }

    private record Added<R>(Call<R> call, CompletableFuture<Reply<R>> result) {}

    /**
     * Adds a command. The future has the result of {@link Command#sendAsync} as soon as the outcome has arrived. Its callbacks must not block, because
     * the later outcomes wait for them.
     *
     * @throws IllegalStateException if the batch has 1,000 calls or was sent, and as {@link Command#sendAsync} does
     */
    public <R extends Message> CompletableFuture<Reply<R>> add(Command<R> command) {
        return add(command.checkedCall());
    }

    /**
     * Adds a query, like a command.
     *
     * @throws IllegalArgumentException if it is not an rpc of an entity, such as the query for an outcome
     * @throws IllegalStateException if the batch has 1,000 calls or was sent
     */
    public <R> CompletableFuture<Reply<R>> add(Query<R> query) {
        return add(query.call());
    }

    private <R> CompletableFuture<Reply<R>> add(Call<R> call) {
        requireUnsent();
        if (added.size() == CALLS_MAX) throw new IllegalStateException("a batch has at most " + CALLS_MAX + " calls");
        call.requireRpc();
        var result = new CompletableFuture<Reply<R>>();
        added.add(new Added<>(call, result));
        return result;
    }

    /** Returns the number of calls. */
    public int size() {
        return added.size();
    }

    /**
     * Sends the calls, and waits until each has its outcome or its time is over. An interrupt cancels the open calls, whose outcomes are then unknown.
     *
     * @return the failures of the calls, in their order. To send one again, add the same command to another batch
     * @throws IllegalStateException if the batch was sent, the client is closed, or the thread is interrupted
     */
    public List<RuntimeException> send() {
        var failures = sendAsync();
        try {
            return failures.get();
        } catch (InterruptedException interrupted) {
            added.forEach(each -> each.result.cancel(true));
            Thread.currentThread().interrupt();
            throw new IllegalStateException(
                    "the thread was interrupted, and the calls may have been executed", interrupted);
        } catch (ExecutionException impossible) {
            throw new IllegalStateException(impossible.getCause());
        }
    }

    /**
     * Sends the calls. The future completes with the result of {@link #send}.
     *
     * @throws IllegalStateException if the batch was sent, or the client is closed
     */
    public CompletableFuture<List<RuntimeException>> sendAsync() {
        requireUnsent();
        isSent = true;
        Executor completions = new SerialExecutor(parvi.executor())::run;
        var calls = added.stream()
                .<RetryingCall<?>>map(each -> start(each, completions))
                .toList();
        parvi.executor().execute(new BatchRounds(parvi, calls));
        var results = added.stream().map(Added::result).toList();
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .handle((done, failure) -> results.stream()
                        .filter(CompletableFuture::isCompletedExceptionally)
                        .map(Batch::failureOf)
                        .toList());
    }

    private static <R> RetryingCall<R> start(Added<R> added, Executor completions) {
        var call = new RetryingCall<>(added.call, RetryingCall.Mode.IN_BATCH, completions);
        var own = call.start();
        var _ = own.whenComplete((reply, failure) -> {
            if (failure == null) added.result.complete(reply);
            else added.result.completeExceptionally(failure);
        });
        var _ = added.result.whenComplete((reply, failure) -> {
            if (added.result.isCancelled()) own.cancel(true);
        });
        return call;
    }

    private static RuntimeException failureOf(CompletableFuture<?> result) {
        if (result.isCancelled()) return new CancellationException();
        return result.exceptionNow() instanceof RuntimeException failure
                ? failure
                : new CompletionException(result.exceptionNow());
    }

    private void requireUnsent() {
        if (isSent) throw new IllegalStateException("this batch was sent; create another one");
    }
}
