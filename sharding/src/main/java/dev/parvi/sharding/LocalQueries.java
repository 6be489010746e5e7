package dev.parvi.sharding;

import dev.parvi.core.lists.ScanQueries;
import dev.parvi.core.membership.CodeSubject;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline.Version;
import dev.parvi.entity.EntityCommand;
import dev.parvi.tasks.Deadlines;
import dev.parvi.traces.LogContext;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.ActorRef;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers queries to entities on this node from their last stored state, without using their mailboxes. The author's code runs as a
 * separate task, never within the caller's task. A reply includes the effects of every command that was answered before the query was sent.
 */
final class LocalQueries {
    private static final Logger log = LoggerFactory.getLogger(LocalQueries.class);

    private final NodeEntities node;
    private final Deadlines attempts;
    private final Executor threads;

    LocalQueries(NodeEntities node, Deadlines attempts, Executor threads) {
        this.node = node;
        this.attempts = attempts;
        this.threads = threads;
    }

    /**
     * Answers a query. Returns null if the entity itself must answer it.
     *
     * @param endNanos the time at which the caller stops waiting, in {@link System#nanoTime()}
     */
    @Nullable
    CompletableFuture<CommandOutcome> ask(EntityCommand query, LiveEntity entity, long nowNanos, long endNanos) {
        if (node.running().refusal(CodeSubject.of(entity.name())) != null) return null;
        var pending =
                new PendingCommand(ActorRef.noSender(), new TimedCommand(query, nowNanos), entity.name(), nowNanos);
        var version = entity.beginQuery(pending.times());
        if (version == null) return null;
        entity.resident().onUsed(ScanQueries.isScan(query));
        var attempt = Attempt.begin(attempts, query, endNanos);
        threads.execute(() -> {
            var outcome = answer(pending, version, entity);
            if (node.ownsEntities(query)) attempt.complete(outcome);
            else node.ifOwner(query, outcome, confirmed -> threads.execute(() -> attempt.complete(confirmed)));
        });
        return attempt.answer();
    }

    private CommandOutcome answer(PendingCommand pending, Version<?, ?> version, LiveEntity entity) {
        var query = pending.command();
        pending.times().onDeciding(System.nanoTime());
        var call = node.running().begin(CodeSubject.of(entity.name()), pending, null);
        try (var logged = LogContext.of(entity.name(), version.shownRevision(), query.trace())) {
            var outcome = version.answer(query, Instant.now());
            var end = System.nanoTime();
            pending.times().onDecided(end);
            pending.report(outcome, log);
            node.onAnswered(pending, entity, outcome, end);
            node.count(pending, version.shownRevision(), end, log);
            return outcome;
        } finally {
            entity.endQuery();
            call.end();
        }
    }
}
