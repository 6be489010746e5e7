package dev.parvi.process;

import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.ListQuery;
import dev.parvi.protobuf.ProcessEvent;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What a process needs of the delivery in which it runs, beyond what consumers get. Not for applications. */
public interface ProcessHost extends EventContext {
    /** It determines the requests of {@code .Advance}, so another number would hold the processes that are under way in an upgrade. */
    int CALLS_PER_TURN = 100;

    /** Returns after how many calls a turn ends. Tests have fewer, and so replay more often. */
    int callsPerTurn();

    /** Returns whether an operator has accepted that the code differs. */
    boolean isForced();

    /** Returns the failure that holds the event until the code is repeatable again, or an operator forces it. */
    RuntimeException differs(String how);

    /** Returns whether the process has stored such an event after the one that is delivered. */
    boolean isFollowedBy(Predicate<ProcessEvent> kind);

    /** Starts the time limit of the delivery again. */
    void onProgress();

    /** Reports a failed attempt of a step, which the log would otherwise lack because the delivery succeeds. */
    void onFailedAttempt(String sentence, boolean isLast);

    /** Returns the entity type of this release with this name, or null. */
    @Nullable
    EntityType<?, ?> typeOf(String name);

    /** Does the same as {@link #forEach(ListQuery, Function)}, and reports the same progress in each delivery. */
    void forEach(
            ListQuery.Request list,
            Function<String, ? extends CompletableFuture<?>> visit,
            Consumer<String> onProgress);
}
