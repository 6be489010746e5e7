package dev.parvi.http.calls;

import com.google.protobuf.Message;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.InnerQueries;
import dev.parvi.entity.Rejection;
import dev.parvi.http.signin.Principal;
import dev.parvi.http.validation.AccessRule;
import org.jspecify.annotations.Nullable;

/** An access rule that needs the state of the entity to decide on a request. */
public record StateGuard(
        AccessRule rule,
        Principal caller,
        String id,
        @Nullable Message request) {
    static final Rejection DENIED =
            Rejection.of(Rejection.Code.PERMISSION_DENIED, "the access rules of the entity type do not permit this");

    /** The reason itself may tell something about the state. */
    private static final String UNREADABLE =
            "the access rule needs the state, which is unavailable, or with the reply longer than parvi.http.body-bytes-max";

    /** Returns a client whose queries get their outcome only if the rule permits the state on which it was computed. */
    public static EntityClient around(EntityClient client, @Nullable StateGuard guard) {
        if (guard == null) return client;
        return query -> client.ask(InnerQueries.wrap(query, true)).thenApply(wrapped -> guard.outcome(query, wrapped));
    }

    /** A caller without access learns neither the revision nor that the entity is deleted. */
    public CommandOutcome outcome(EntityCommand query, CommandOutcome wrapped) {
        if (!(wrapped instanceof CommandOutcome.Completed completed)) {
            if (!(wrapped instanceof Rejection rejection)) return wrapped;
            if (rejection.code() != Rejection.Code.DELETED) return Rejection.of(rejection.code(), UNREADABLE);
            return rule.permits(caller, id, request, query.type().initialState()) ? wrapped : DENIED;
        }
        var read = InnerQueries.unwrap(query, completed);
        if (!rule.permits(caller, id, request, read.state())) return DENIED;
        var expected = query.expectedRevision();
        return expected == EntityCommand.ANY_REVISION || expected == read.revision()
                ? read.outcome()
                : Rejection.of(
                        Rejection.Code.REVISION_MISMATCH,
                        "expected revision " + expected + ", the entity is at " + read.revision());
    }
}
