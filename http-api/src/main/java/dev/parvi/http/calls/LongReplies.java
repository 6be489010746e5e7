package dev.parvi.http.calls;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.http.admission.Client;
import dev.parvi.http.admission.SharedBudget;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Bounds the long replies that are on their way from entities to connections, which count a response only when it has arrived. A reply without room
 * is dropped as if it had been lost on its way, and the call is repeated with its key after a pause.
 */
public final class LongReplies {
    private static final int SHORT_BYTES = 16 << 10;
    private static final String NO_ROOM = "this node is sending too many long responses";

    private final SharedBudget budget;
    private final Executor threads;

    public LongReplies(long bytesMax, Executor threads) {
        this.budget = new SharedBudget(bytesMax);
        this.threads = threads;
    }

    /** Returns a sender for one client. */
    EntityClient around(EntityClient entities, Client client, Supplier<Object> caller) {
        return call -> entities.ask(call)
                .thenApply(outcome -> hasRoom(outcome, client, caller)
                        ? outcome
                        : call.method().isQuery() ? new NotServing(NO_ROOM) : new OutcomeUnknown(NO_ROOM));
    }

    private boolean hasRoom(CommandOutcome outcome, Client client, Supplier<Object> caller) {
        var bytes = outcome instanceof CommandOutcome.Completed completed
                ? completed.reply().getSerializedSize()
                : 0;
        if (bytes <= SHORT_BYTES) return true;
        var part = budget.part(caller.get());
        if (client.isOutputFull() || !part.tryGrow(bytes)) return false;
        // This task builds the response and submits it to its connection. The third task from here follows that one.
        threads.execute(() -> threads.execute(() -> threads.execute(part::release)));
        return true;
    }
}
