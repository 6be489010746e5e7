package dev.parvi.entity.delivery;

import dev.parvi.entity.ListQuery;
import dev.parvi.protobuf.ListedIds;
import dev.parvi.protobuf.StepResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Gets a page of a list for one delivery: from the log, or from the store. Not thread-safe. */
final class ListRead {
    private final ListQuery.Request request;
    private final Executor callbacks;
    private final CompletableFuture<ListQuery.Page> page = new CompletableFuture<>();
    private @Nullable CompletableFuture<ListQuery.Page> reading;
    private String name = "";

    /** @param callbacks runs code of the consumer */
    ListRead(ListQuery.Request request, Executor callbacks) {
        this.callbacks = callbacks;
        this.request = request;
    }

    CompletableFuture<ListQuery.Page> page() {
        return page;
    }

    /** Returns whether the consumer gets its page. Throws if it cannot be read. */
    boolean hasEnded(WorkerHost host, StepLog steps, RecordedAnswers answers) {
        if (name.isEmpty()) name = answers.nameOf(request);
        if (reading == null) {
            if (!steps.isReady()) return false;
            var recorded = answers.recorded(name);
            if (recorded != null) return end(recorded.getList());
            reading = host.watch(host.client().list(request));
        }
        if (!reading.isDone()) return false;
        var read = reading.join();
        var listed = ListedIds.newBuilder()
                .addAllIds(read.ids())
                .setNext(read.next())
                .build();
        answers.onGiven(StepResult.newBuilder().setName(name).setList(listed));
        return end(listed);
    }

    private boolean end(ListedIds listed) {
        callbacks.execute(() -> page.complete(new ListQuery.Page(listed.getIdsList(), listed.getNext())));
        return true;
    }
}
