package dev.parvi.persistence;

import com.google.protobuf.ByteString;
import com.typesafe.config.Config;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.membership.Ownership;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Stores the events of entities, append-only and fenced by revision, and their snapshots. Each job has its own interface; this one
 * combines them, and opens and closes the store.
 *
 * <p>A completed append is durable: it survives {@code kill -9} and power loss. The exception of a failed one says what is known: after
 * {@link dev.parvi.entity.NotServing} nothing was stored, after {@link dev.parvi.entity.OutcomeUnknown} the events may have been stored.
 * All methods return at once. Futures complete on the store's own threads, so run slow work on another executor.
 *
 * <h2>The change feed</h2>
 *
 * <p>{@link #feed} delivers every event that was acknowledged or read, in order for each entity. After a failure, it may deliver recent events
 * again. To skip repetitions, store the last handled revision of each entity together with your own data. The entities are divided into 16
 * {@link Slices}, numbered from 0. To share the work, each reader passes its own range of slices.
 *
 * <p>On SQLite, an event is in the feed at once. On PostgreSQL, it arrives when all earlier transactions of Parvi have ended. On Cassandra, it
 * arrives after four to five seconds.
 *
 * <p>A cursor is valid only in the store that issued it, so the cursors of a primary are lost when a standby of Parvi is promoted. A cursor is also
 * lost if the store no longer has events that the cursor had passed, as after a restore or an asynchronous failover, and on Cassandra after
 * {@code feed-epochs-kept}. The feed refuses a lost cursor with {@link LostCursor}. Start again from the first event, with an empty cursor.
 * Consumers are not affected by a promotion.
 *
 * <h2>Reading only new events</h2>
 *
 * <p>Start at the cursor that {@link #feedEnd} returns. It skips all events that were acknowledged before the call, and no event that is
 * acknowledged after the call has completed. The call may have to wait:
 *
 * <ul>
 *   <li>On SQLite, it takes one read.
 *   <li>On PostgreSQL, it waits until earlier transactions of Parvi have ended. It fails if a lock holds up the feed for 20 seconds.
 *   <li>On Cassandra, it takes up to two seconds after recent writes, and about 15 seconds for the first call after a crash.
 * </ul>
 *
 * <p>{@link #recentCursor} does not wait. With its cursor you get every later event, but possibly earlier events too.
 *
 * @hidden Applications use only the feed, whose types are nested here.
 */
public interface EventStore extends EventLog, SnapshotLog, EntityListing, ChangeFeed, StoreHealth, AutoCloseable {

    /**
     * Opens the store of {@code parvi.persistence.store}: {@code memory:}, or that of a {@link Provider} on the class path. Throws {@link
     * UnusableStore} with the reason if that fails.
     */
    static EventStore open(Config config) {
        return open(PersistenceSettings.from(config), config);
    }

    /** Opens the store like {@link #open(Config)}, with the settings that the caller has already read from this configuration. */
    static EventStore open(PersistenceSettings settings, Config config) {
        return usable(kind -> kind.open(settings, config), settings);
    }

    /**
     * Creates the tables of the store of {@code parvi.persistence.store}, or updates those of an older version without loss of data. Can be
     * repeated safely. Returns a sentence that says what was done. Throws {@link UnusableStore} if it fails.
     */
    static String migrate(Config config) {
        var settings = PersistenceSettings.from(config);
        return usable(kind -> kind.migrate(settings, config), settings);
    }

    /** Reports an invalid setting of a store as {@link UnusableStore}. */
    private static <T> T usable(Function<Provider, T> work, PersistenceSettings settings) {
        var kind = StoreProviders.of(settings.store());
        try {
            return UnusableStore.retryFor(() -> work.apply(kind), settings.giveUpAfter());
        } catch (IllegalArgumentException wrong) {
            var failure = UnusableStore.ofSetting(String.valueOf(wrong.getMessage()));
            failure.initCause(wrong);
            throw failure;
        }
    }

    /**
     * Returns the cluster that owns the store. Claims the store for this cluster if it has no owner, or if {@code takesOver} is set. Claims
     * are events of a special entity, so they are fenced: if two clusters claim a new store, one of them gets it.
     *
     * @param host the host of the calling node, which operators of another cluster see in the claim
     */
    default CompletableFuture<ClusterClaim> claim(String cluster, String host, boolean takesOver) {
        return ClusterClaim.claim(this, cluster, host, takesOver);
    }

    /**
     * From now on, refuses all writes of this process once the {@link dev.parvi.core.membership.Roster} does not list it. A store that no other
     * process can open need not do anything.
     *
     * @param ownership for stores that cannot read the roster in the transaction of a write
     */
    default void requireMember(long id, Ownership ownership) {}

    /** Returns the timers of consumers. */
    TimerStore timers();

    /** Returns the entries in indexes, or nothing if this kind of store has none. */
    default Optional<ListStore> lists() {
        return Optional.empty();
    }

    /** Stores the accepted writes, then releases all files and threads. */
    @Override
    void close();

    /**
     * One event to store.
     *
     * @param key the key for {@link #find}; empty for none. It is not part of the record: a retry is recognised by the record's bytes
     * @param entries all entries in indexes that the entity has after this event; null if they do not change
     * @hidden
     */
    record Record(ByteString bytes, String key, @Nullable Set<ListEntry> entries) {
        /** Creates an event that does not change indexes. */
        public Record(ByteString bytes, String key) {
            this(bytes, key, null);
        }

        /** Returns the event's share of {@link Append#sizeBytes}. */
        public long sizeBytes() {
            var size = 64L + bytes.size() + key.length();
            if (entries != null)
                for (var entry : entries) size += 16 + entry.key().size();
            return size;
        }
    }

    /** One stored event. */
    record StoredEvent(String entity, long revision, String writer, ByteString record) {
        /**
         * Returns a record that stores this event elsewhere with the same key.
         *
         * @hidden
         */
        public Record toRecord() {
            return new Record(record, StoredEvents.keyOf(StoredEvents.require(this)));
        }
    }

    /**
     * Parts of a feed, so that several readers can share the work. Every entity belongs to one slice, which is the same in every store.
     *
     * @param first the first slice, from 0
     * @param last the last slice, below {@link #COUNT}
     */
    record Slices(int first, int last) {
        public static final int COUNT = 16;
        public static final Slices ALL = new Slices(0, COUNT - 1);

        public Slices {
            if (first < 0 || first > last || last >= COUNT)
                throw new IllegalArgumentException(
                        "the slices " + first + " to " + last + " are not in the range 0 to " + (COUNT - 1));
        }

        /** Returns the slice of an entity: the last four bits of the first eight bytes of the SHA-256 of its id. */
        public static int of(String entity) {
            return (int) Math.floorMod(RecordChecksum.ofKey(entity), (long) COUNT);
        }

        /** Returns whether the entity belongs to one of these slices. */
        public boolean contains(String entity) {
            if (first == 0 && last == COUNT - 1) return true;
            var slice = of(entity);
            return first <= slice && slice <= last;
        }
    }

    /**
     * A page of the feed.
     *
     * @param damaged the corrupt events, each once in place of the event
     * @param next the cursor for later events, valid at any time
     * @param isLast whether no more events are available now
     * @param delayMillis how much longer than usual stored events may have been waiting until they are available
     */
    record FeedPage(
            List<StoredEvent> events, List<DamagedRecord> damaged, String next, boolean isLast, long delayMillis) {
        /** A page ends when it exceeds this size, which limits memory for large events. */
        public static final long BYTES_MAX = 4 << 20;

        public FeedPage {
            events = List.copyOf(events);
            damaged = List.copyOf(damaged);
        }

        public FeedPage(List<StoredEvent> events, List<DamagedRecord> damaged, String next, boolean isLast) {
            this(events, damaged, next, isLast, 0);
        }
    }

    /** A feed or a listing cannot continue from this cursor, because it is not from this store or the data after it no longer exists. */
    final class LostCursor extends IllegalArgumentException {
        private final String reason;

        public LostCursor(String cursor, String why) {
            super("cannot continue from the cursor \"" + cursor + "\": " + why + "; start again with an empty one");
            this.reason = why;
        }

        /** Returns why the store cannot continue, without the cursor. */
        public String reason() {
            return reason;
        }
    }

    /**
     * Adds a kind of store from another module. Implementations are public classes with a constructor without parameters, found by {@link
     * java.util.ServiceLoader}. An application needs only the libraries of the stores that it uses.
     *
     * @hidden
     */
    interface Provider {
        /** Returns the start of the URLs of this kind, including the colon, such as {@code cassandra:}. */
        String scheme();

        /** Returns whether the URL is of this kind. */
        default boolean takes(String url) {
            return url.startsWith(scheme());
        }

        /** Returns an example of a valid URL for error messages. */
        String example();

        /**
         * Opens the store of {@code parvi.persistence.store}.
         *
         * @param settings the settings that all stores share
         * @param config the whole configuration, for the settings of this kind
         * @throws UnusableStore with one sentence that says why the store cannot be opened
         */
        EventStore open(PersistenceSettings settings, Config config);

        /** Implements {@link EventStore#migrate} for this kind of store. */
        String migrate(PersistenceSettings settings, Config config);
    }
}
