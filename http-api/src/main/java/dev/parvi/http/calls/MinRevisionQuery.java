package dev.parvi.http.calls;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.Rejection;
import dev.parvi.http.streams.EntityHistory;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.http.scaladsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.model.headers.RawHeader;

/** The attempts of one query with the header Min-Revision. */
final class MinRevisionQuery implements EntityClient {
    private final EntityHistory history;
    private final EntityClient owner;
    private final long minRevision;
    private volatile boolean mayBeOutdated;

    MinRevisionQuery(EntityHistory history, EntityClient owner, long minRevision) {
        this.history = history;
        this.owner = owner;
        this.minRevision = minRevision;
    }

    @Override
    public CompletableFuture<CommandOutcome> ask(EntityCommand query) {
        return history.available(query, minRevision, owner).thenApply(available -> {
            if (available.mayBeOutdated()) mayBeOutdated = true;
            return atLeast(minRevision, available.outcome());
        });
    }

    static CommandOutcome atLeast(long minRevision, CommandOutcome outcome) {
        return outcome instanceof CommandOutcome.Completed completed && completed.revision() < minRevision
                ? Rejection.of(
                        Rejection.Code.REVISION_MISMATCH,
                        "expected at least revision " + minRevision + ", the entity is at " + completed.revision())
                : outcome;
    }

    HttpResponse marked(HttpResponse response) {
        return mayBeOutdated ? (HttpResponse) response.addHeader(new RawHeader("Possibly-Outdated", "true")) : response;
    }
}
