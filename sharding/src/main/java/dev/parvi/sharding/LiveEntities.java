package dev.parvi.sharding;

import com.google.protobuf.util.Timestamps;
import dev.parvi.core.time.Moment;
import dev.parvi.protobuf.Failure;
import dev.parvi.protobuf.LiveView;
import dev.parvi.sharding.explain.CommandTimes;
import dev.parvi.sharding.explain.Explainer;
import dev.parvi.sharding.explain.RecentCommands;
import dev.parvi.sharding.heap.EntityCache;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorRef;
import org.jspecify.annotations.Nullable;

/** Holds the entities that a node has in memory, its latest commands and its latest failed writes. This class is thread-safe. */
final class LiveEntities {
    private static final int FAILURES_MAX = 200;
    private static final int FAILURES_SHOWN = 5;

    private final Map<String, LiveEntity> byName = new ConcurrentHashMap<>();
    private final RecentCommands recent = new RecentCommands();
    private final ArrayDeque<Failed> failures = new ArrayDeque<>();

    /** Adds an entity that is being loaded. */
    LiveEntity begin(String name, ActorRef actor, EntityCache.Resident resident) {
        var entity = new LiveEntity(name, actor, resident);
        byName.put(name, entity);
        return entity;
    }

    /** Removes an entity that has stopped. Keeps a newer entity with the same name. */
    void end(LiveEntity entity) {
        byName.remove(entity.name(), entity);
    }

    /**
     * Returns an entity that can be called directly, without its shard. Returns null if the message must go through the shard. This is the
     * case for one message in each interval, because the shard stops an entity that seems idle.
     */
    @Nullable
    LiveEntity direct(String name, long nowNanos, long throughShardEveryNanos) {
        var entity = byName.get(name);
        return entity != null && entity.isDirect(nowNanos, throughShardEveryNanos) ? entity : null;
    }

    @Nullable
    LiveEntity find(String name) {
        return byName.get(name);
    }

    void dropAll() {
        byName.values().forEach(LiveEntity::drop);
    }

    /** Records a command that was answered. */
    void onAnswered(CommandTimes times) {
        recent.add(times);
    }

    /** Records that a write of the entity failed or was refused. */
    void onFailure(String name, String what) {
        var failure = Failure.newBuilder()
                .setTime(Timestamps.fromMillis(System.currentTimeMillis()))
                .setWhat(Explainer.shortened(what))
                .build();
        synchronized (failures) {
            if (failures.size() == FAILURES_MAX) failures.removeLast();
            failures.addFirst(new Failed(name, failure));
        }
    }

    /** Returns the diagnostic data of an entity, or null if it is not in memory. */
    LiveView.@Nullable Builder view(String name, Moment now) {
        var entity = byName.get(name);
        if (entity == null) return null;
        var sample = recent.sample(now.nanos());
        var count = sample.of(name);
        return entity.view(now).setCommandsPerSecond(sample.perSecond(count)).setShare(sample.share(count));
    }

    /** Returns the failed writes of an entity, the latest first. */
    List<Failure> failures(String name) {
        synchronized (failures) {
            return failures.stream()
                    .filter(failed -> failed.name.equals(name))
                    .limit(FAILURES_SHOWN)
                    .map(Failed::failure)
                    .toList();
        }
    }

    /** Returns the number of entities in memory. */
    int size() {
        return byName.size();
    }

    RecentCommands.Sample recent(long nowNanos) {
        return recent.sample(nowNanos);
    }

    private record Failed(String name, Failure failure) {}
}
