package dev.parvi.core.copy;

import java.util.ArrayList;
import java.util.Collection;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** A small thread pool for work on many entities. */
public final class WorkerPool implements AutoCloseable {
    static final int SIZE = 8;

    private final ExecutorService threads;

    public WorkerPool(String name) {
        this(name, CopyHost.SYSTEM, SIZE);
    }

    WorkerPool(String name, CopyHost host, int size) {
        threads = host.threads(name, size);
    }

    /** Runs the work for each element and returns when all are done. Throws the exception of the first failure. */
    public <T> void forEach(Collection<T> all, Consumer<T> work) {
        var running = new ArrayList<Future<?>>(all.size());
        for (var each : all) running.add(threads.submit(() -> work.accept(each)));
        try {
            for (var future : running) future.get();
        } catch (ExecutionException failure) {
            running.forEach(future -> future.cancel(true));
            if (failure.getCause() instanceof RuntimeException known) throw known;
            throw new CompletionException(failure.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new TransferFailure("It was interrupted", interrupted);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
