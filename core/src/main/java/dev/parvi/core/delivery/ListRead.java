package dev.parvi.core.delivery;

import dev.parvi.core.lists.ListPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.entity.ListQuery;
import dev.parvi.protobuf.ListedIds;
import dev.parvi.protobuf.StepResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Gets a page of a list for one delivery: from the log, or from the store. Not thread-safe. */
final class ListRead {
    private final ListQuery.Request request;
    private final ListPages pages;
    private final Executor callbacks;
    private final CompletableFuture<ListQuery.Page> page = new CompletableFuture<>();
    private @Nullable CompletableFuture<ListQuery.Page> reading;
    private String name = "";

    /** @param callbacks runs code of the consumer */
    ListRead(ListQuery.Request request, ListPages pages, Executor callbacks) {
        this.pages = pages;
        this.callbacks = callbacks;
        this.request = request;
    }

    CompletableFuture<ListQuery.Page> page() {
        return page;
    }

    /** Continues the read. Returns true when the page is passed to the consumer. Throws if the page cannot be read. */
    boolean hasEnded(WorkerHost host, Logs.Entry event, ActionLog actions, RecordedAnswers answers) {
        if (name.isEmpty()) name = answers.nameOf(request);
        if (reading == null) {
            if (!actions.isReady()) return false;
            var recorded = answers.recorded(name);
            if (recorded != null) return end(repeat(recorded.getList(), host, event));
            reading = host.watch(pages.read(host.client(), request));
        }
        if (!reading.isDone()) return false;
        var read = reading.join();
        var listed = ListedIds.newBuilder()
                .addAllIds(read.ids())
                .setNext(read.next())
                .build();
        answers.onGiven(StepResult.newBuilder().setName(name).setList(listed));
        return end(read);
    }

    /**
     * Returns the recorded page. If the request is for a whole list but only its first page is recorded, the list ends after that page: further ids
     * would give the event effects that its earlier delivery did not have.
     */
    private ListQuery.Page repeat(ListedIds recorded, WorkerHost host, Logs.Entry event) {
        var ids = recorded.getIdsList();
        if (!request.isWhole() || recorded.getNext().isEmpty())
            return pages.onRead(request, new ListQuery.Page(ids, recorded.getNext()));
        host.observer()
                .warn("repeats a list of " + request.type().name() + " whose record was cut after "
                        + ids.size() + " ids, for " + event.log() + " at revision " + event.shownRevision()
                        + ". Further entities get no command from this event: send theirs yourself");
        return new ListQuery.Page(ids, "");
    }

    private boolean end(ListQuery.Page given) {
        callbacks.execute(() -> page.complete(given));
        return true;
    }
}
