package dev.parvi.persistence.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import dev.parvi.entity.NotServing;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.cassandra.connection.Requests;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A session whose appends land late, when it is cut off for good. Appends with keys are batches, and only those are delayed. */
public final class FailingWriter implements UnaryOperator<CqlSession> {
    private final Queue<Supplier<CompletionStage<AsyncResultSet>>> delayed = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Void> allSent = new CompletableFuture<>();
    private final CompletableFuture<AsyncResultSet> lostAnswer = new CompletableFuture<>();
    private volatile int expected;

    @Override
    public CqlSession apply(CqlSession real) {
        return InterceptedSession.sending(real, request -> {
            if (allSent.isDone()) return lostAnswer;
            if (expected == 0 || !(request instanceof BatchStatement)) return real.executeAsync(request);
            delayed.add(() -> real.executeAsync(request));
            if (delayed.size() == expected) allSent.complete(null);
            return lostAnswer;
        });
    }

    /** Loads the entities, and completes when their appends are announced and under way. */
    public CompletableFuture<Void> send(EventStore writer, List<Append> appends) {
        return Requests.forEach(appends, append -> writer.recover(append.entity()))
                .thenCompose(loaded -> {
                    expected = appends.size();
                    appends.forEach(writer::append);
                    return allSent;
                });
    }

    public CompletableFuture<?> land() {
        lostAnswer.completeExceptionally(new NotServing("cut off"));
        return Requests.forEach(List.copyOf(delayed), write -> write.get().toCompletableFuture());
    }
}
