package dev.parvi.persistence.cassandra.history;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.parvi.core.time.Clocks;
import dev.parvi.core.time.Moment;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.connection.Requests.SingleFlight;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the entities that this store owns, and so may append to without a transaction. To take over such an entity, another store first writes a
 * <i>fence</i>: a row that is addressed to the owner and names the entity. The owner checks for fences before it acknowledges an append. Apache
 * BookKeeper uses the same method to close the ledger of a lost writer. The package description explains why it is sufficient.
 *
 * <p>A fence is one row that is written once. If the server that stores it is lost permanently, its replacement may copy the one replica that missed
 * the row. A quorum may then no longer find the fence. Replacing a server takes longer than {@link #GAP_MAX}, so an owner that checks at shorter
 * intervals finds the fence before it can be lost. A store that has not checked for that long, for example because its process was suspended, gives
 * up all its entities. A wrong clock can at worst make a store give up its entities unnecessarily.
 */
public final class Fences {
    private static final Logger LOG = LoggerFactory.getLogger("dev.parvi.persistence.cassandra.Fences");
    /**
     * The maximum time from the start of one check to the end of the next. A replacement server waits for 30 s, Cassandra's {@code ring_delay_ms},
     * before it serves requests. The remaining 10 s allow for a fence that was still being written when the server was lost.
     */
    static final Duration GAP_MAX = Duration.ofSeconds(20);
    /** The interval of periodic checks. Each append also checks, but without periodic checks an idle store would exceed {@link #GAP_MAX}. */
    private static final Duration CHECK_INTERVAL = GAP_MAX.dividedBy(4);

    /**
     * How long {@link #checkRecently} reuses a check. The workers of a node read the heads of their positions at the same moments, so one check
     * serves them all.
     */
    static final Duration SHARED_FOR = Duration.ofMillis(100);

    /**
     * A fence names at most this many entities, the most recent ones. If another store takes over more entities between two checks, the owner cannot
     * find out which entities it has lost, and gives up all of them.
     */
    private static final int NAMES_MAX = 512;

    private final UUID self;
    private final Requests requests;
    private final Cql cql;
    private final Clocks clocks;
    private final Executor timer;
    private final SingleFlight<Void> check;
    private final Map<UUID, Fence> raised = new ConcurrentHashMap<>();
    private final Map<UUID, Long> found = new HashMap<>();
    private final RecentEntities<Hold> holds;

    private Moment lastCheck;
    private volatile @Nullable Check shared;

    private record Check(Moment asked, CompletableFuture<Void> done) {}

    /** @param entitiesMax the number of entities of each type that this store can own at a time */
    public Fences(Requests requests, Cql cql, int entitiesMax) {
        var host = requests.host();
        this.self = host.newId();
        this.holds = new RecentEntities<>(entitiesMax);
        this.requests = requests;
        this.cql = cql;
        this.clocks = host.clocks();
        this.timer = host.timer();
        this.check = new SingleFlight<>(this::findFences, timer);
        this.lastCheck = clocks.now();
        host.every("store-fences", CHECK_INTERVAL, this::check);
    }

    /** Returns the id of this store. A store that is reopened gets a new id. */
    public UUID self() {
        return self;
    }

    /**
     * Registers a {@link Hold}, the right to append to the entity, which is not usable yet. A check for fences removes only registered holds. So call
     * this method before the conditional write that makes this store the owner, or a fence that follows right after that write could be missed.
     */
    synchronized Hold begin(String entity) {
        var hold = new Hold();
        holds.put(entity, hold);
        return hold;
    }

    /** Returns the right to append to the entity, or null if this store does not have it. */
    synchronized @Nullable Hold find(String entity) {
        var hold = holds.get(entity);
        return hold == null || hold.tail == null ? null : hold;
    }

    /** Returns whether this store has acknowledged the plain appends of this term up to this revision, or kept them when it took over. */
    boolean hasAcknowledged(String entity, long bucket, Term term, long revision) {
        var hold = find(entity);
        return hold != null
                && hold.tail().isIn(bucket, term)
                && revision <= hold.tail().head();
    }

    /** Records the state after an append of this store. Returns false and changes nothing if another store has taken over the entity. */
    synchronized boolean move(String entity, Hold hold, PartitionState tail) {
        if (holds.get(entity) != hold) return false;
        hold.tail = tail;
        return true;
    }

    synchronized void release(String entity) {
        holds.remove(entity);
    }

    /** Completes when all fences that existed before this call have been read, and the entities that they name are released. */
    CompletableFuture<Void> check() {
        return check.ask();
    }

    /** Like {@link #check}, but may miss the fences of the last {@link #SHARED_FOR}. No guarantee may depend on it. */
    CompletableFuture<Void> checkRecently() {
        var known = shared;
        var now = clocks.now();
        if (known == null || !known.asked.isWithin(SHARED_FOR, now)) {
            known = new Check(now, check());
            shared = known;
        }
        return known.done;
    }

    /** Completes when the owner of this tail cannot acknowledge another plain append without finding the fence. */
    CompletableFuture<Void> raise(String entity, PartitionState tail) {
        var owner = tail.cas().owner();
        return owner == null || owner.equals(self)
                ? CompletableFuture.completedFuture(null)
                : raised.computeIfAbsent(owner, Fence::new).raise(entity);
    }

    private CompletableFuture<Void> findFences() {
        var begun = clocks.now();
        return requests.sendForAppends(cql.findFences(self))
                .thenCompose(this::releaseAll)
                .thenRun(() -> endCheck(begun));
    }

    private synchronized void endCheck(Moment begun) {
        if (!lastCheck.isWithin(GAP_MAX, clocks.now()) && holds.size() > 0) {
            LOG.info("no check for fences in {}: {} entities are taken over again", GAP_MAX, holds.size());
            holds.clear();
        }
        lastCheck = begun;
    }

    private CompletableFuture<Void> releaseAll(List<Row> rows) {
        var all = new ArrayList<CompletableFuture<Void>>(0);
        for (var row : rows) {
            var taker = Objects.requireNonNull(row.getUuid("taker"));
            if (isNew(taker, row.getLong("number")))
                all.add(requests.send(cql.findFenced(self, taker)).thenAccept(fenced -> releaseFenced(taker, fenced)));
        }
        return all.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.allOf(all.toArray(CompletableFuture[]::new));
    }

    private synchronized boolean isNew(UUID taker, long number) {
        return number > found.getOrDefault(taker, 0L);
    }

    private synchronized void releaseFenced(UUID taker, AsyncResultSet rows) {
        var row = rows.one();
        if (row == null) throw new IllegalStateException("a fence that was just read is missing");
        var number = row.getLong("number");
        var entities = row.getList("entities", String.class);
        var more = number - found.getOrDefault(taker, 0L);
        if (more > entities.size()) holds.clear();
        else
            entities.subList(entities.size() - (int) Math.max(0, more), entities.size())
                    .forEach(holds::remove);
        found.merge(taker, number, Math::max);
    }

    /** The right to append to an entity plainly. The tail is null until the takeover is committed. */
    static final class Hold {
        private volatile @Nullable PartitionState tail;

        private Hold() {}

        PartitionState tail() {
            return Objects.requireNonNull(tail);
        }
    }

    /** The entities that this store takes over from one owner. */
    private final class Fence {
        private final UUID owner;
        private final SingleFlight<Void> write = new SingleFlight<>(this::write, timer);
        private final ArrayDeque<String> entities = new ArrayDeque<>();
        private long number;

        Fence(UUID owner) {
            this.owner = owner;
        }

        CompletableFuture<Void> raise(String entity) {
            synchronized (this) {
                number++;
                entities.add(entity);
                if (entities.size() > NAMES_MAX) entities.remove();
            }
            return write.ask();
        }

        private CompletableFuture<Void> write() {
            long last;
            List<String> names;
            synchronized (this) {
                last = number;
                names = List.copyOf(entities);
            }
            return requests.send(cql.raiseFence(owner, self, last, names)).thenApply(done -> null);
        }
    }
}
