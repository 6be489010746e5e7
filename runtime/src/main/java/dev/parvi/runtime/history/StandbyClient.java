package dev.parvi.runtime.history;

import dev.parvi.core.lists.ListPlan;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.NotServing;
import dev.parvi.http.streams.EntityHistory;
import dev.parvi.protobuf.StoreRole;
import dev.parvi.tasks.Daemons;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the client port of a standby uses in place of entities. It answers queries with {@code Min-Revision} from the store, and refuses the rest.
 * After the promotion it passes everything on, so that the port and its connections stay open. Thread-safe.
 */
public final class StandbyClient implements EntityClient, EntityHistory, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyClient.class);
    private static final int REPLAYS_MAX = 16;
    private static final int WAITING_MAX = 256;

    private final Map<String, Entity<?, ?>> types;
    private final StateReplayer replayer;
    private final int replyBytesMax;
    private final ExecutorService replays = new ThreadPoolExecutor(
            REPLAYS_MAX,
            REPLAYS_MAX,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(WAITING_MAX),
            Daemons.named("parvi-standby"));
    private volatile StoreRole role;
    private volatile @Nullable Primary primary;

    public StandbyClient(List<Entity<?, ?>> served, StateReplayer replayer, int replyBytesMax, StoreRole role) {
        this.types =
                served.stream().collect(Collectors.toMap(each -> each.type().name(), each -> each));
        this.replayer = replayer;
        this.replyBytesMax = replyBytesMax;
        this.role = role;
    }

    private record Primary(EntityClient entities, EntityHistory history) {}

    public void onRole(StoreRole current) {
        role = current;
    }

    /** Passes all further requests to the components of a normal node. */
    public void handOver(EntityClient entities, EntityHistory history) {
        primary = new Primary(entities, history);
        close();
    }

    @Override
    public String placement(String entity) {
        var promoted = primary;
        return promoted == null ? "" : promoted.history.placement(entity);
    }

    /** During a promotion, requests wait for its end as they do for a failover. */
    @Override
    public Optional<NotServing> whyReadOnly() {
        return role.getKind() == StoreRole.Kind.FOLLOWING ? Optional.of(refusal()) : Optional.empty();
    }

    private NotServing refusal() {
        var known = role;
        if (known.getKind() != StoreRole.Kind.FOLLOWING)
            return new NotServing("this node serves a standby, which is becoming the primary");
        return new NotServing("this node serves a standby, which answers only queries with the header Min-Revision"
                + (known.getPrimaryUrl().isEmpty() ? "" : "; the primary is at " + known.getPrimaryUrl()));
    }

    @Override
    public CompletableFuture<CommandOutcome> ask(EntityCommand command) {
        var known = primary;
        return known == null
                ? CompletableFuture.completedFuture(refusal())
                : known.entities().ask(command);
    }

    @Override
    public CompletableFuture<Available> available(EntityCommand query, long minRevision, EntityClient owner) {
        var known = primary;
        if (known != null) return known.history().available(query, minRevision, owner);
        try {
            return CompletableFuture.supplyAsync(() -> replay(query, minRevision), replays);
        } catch (RejectedExecutionException full) {
            return CompletableFuture.completedFuture(later("too many queries wait for the standby"));
        }
    }

    /** A revision that the standby lacks may exist in the primary, so the query is repeated instead of rejected. */
    private Available replay(EntityCommand query, long minRevision) {
        if (!role.hasCut()) return later("the standby has not finished its first copy");
        try {
            var entity = Objects.requireNonNull(types.get(query.type().name()));
            var version = replayer.currentOfCopy(entity, query.id(), replyBytesMax);
            return version.shownRevision() < minRevision
                    ? later("the standby has the entity only up to revision " + version.shownRevision())
                    : new Available(version.answer(query, Instant.now()), true);
        } catch (RuntimeException unread) {
            LOG.warn("An entity was not read from the standby: {}", unread.toString());
            return later("the entity was not read from the standby");
        }
    }

    private static Available later(String reason) {
        return new Available(new NotServing(reason), false);
    }

    @Override
    public CompletableFuture<List<PastEvent>> read(EntityType<?, ?> type, String id, long beyond, int max) {
        return ofPrimary(history -> history.read(type, id, beyond, max));
    }

    @Override
    public CompletableFuture<Long> awaitHead(EntityType<?, ?> type, String id, long beyond, Duration atMost) {
        return ofPrimary(history -> history.awaitHead(type, id, beyond, atMost));
    }

    @Override
    public CompletableFuture<Changes> changes(EntityType<?, ?> type, String cursor, int max) {
        return ofPrimary(history -> history.changes(type, cursor, max));
    }

    @Override
    public CompletableFuture<String> changesEnd() {
        return ofPrimary(EntityHistory::changesEnd);
    }

    @Override
    public CompletableFuture<String> recentCursor() {
        return ofPrimary(EntityHistory::recentCursor);
    }

    @Override
    public CompletableFuture<Optional<PastCommand>> outcome(
            EntityType<?, ?> type, String id, String key, String principal) {
        return ofPrimary(history -> history.outcome(type, id, key, principal));
    }

    @Override
    public CompletableFuture<Listed> entities(EntityType<?, ?> type, String prefix, String cursor, int max) {
        return ofPrimary(history -> history.entities(type, prefix, cursor, max));
    }

    @Override
    public CompletableFuture<Listed> list(EntityType<?, ?> type, ListPlan plan, String cursor, int max) {
        return ofPrimary(history -> history.list(type, plan, cursor, max));
    }

    private <T> CompletableFuture<T> ofPrimary(Function<EntityHistory, CompletableFuture<T>> read) {
        var known = primary;
        return known == null ? CompletableFuture.failedFuture(refusal()) : read.apply(known.history());
    }

    @Override
    public void close() {
        replays.shutdown();
    }
}
