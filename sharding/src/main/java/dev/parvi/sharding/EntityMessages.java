package dev.parvi.sharding;

import dev.parvi.entity.EntityCommand;
import java.util.function.Consumer;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.jspecify.annotations.Nullable;

/** Extracts the entity id and the shard id from a message. */
final class EntityMessages implements ShardRegion.MessageExtractor {
    private final String[] shards;

    private final Consumer<EntityCommand> onDelivery;

    EntityMessages(int shards) {
        this(shards, command -> {});
    }

    /** @param onDelivery gets each command before its shard passes it to the entity, or creates the entity */
    EntityMessages(int shards, Consumer<EntityCommand> onDelivery) {
        this.onDelivery = onDelivery;
        this.shards = new String[shards];
        for (var shard = 0; shard < shards; shard++) this.shards[shard] = Integer.toString(shard);
    }

    @Override
    public @Nullable String entityId(Object message) {
        if (message instanceof EntityCommand command) return command.id();
        if (message instanceof HeadWatch watch) return watch.id();
        return message instanceof UnreadableCommand command ? command.id() : null;
    }

    @Override
    public Object entityMessage(Object message) {
        if (!(message instanceof EntityCommand command)) return message;
        onDelivery.accept(command);
        return new TimedCommand(command, System.nanoTime());
    }

    @Override
    public @Nullable String shardId(Object message) {
        var id = message instanceof ShardRegion.StartEntity start ? start.entityId() : entityId(message);
        return id == null ? null : shard(id);
    }

    /**
     * Returns the shard of an id. Distributes ids well even if they differ only in their last character. The function must never change,
     * because all releases in a cluster must agree on it.
     */
    String shard(String id) {
        return shards[shardNumber(id)];
    }

    int shardNumber(String id) {
        var hash = id.hashCode() * 0x9E3779B9;
        return Math.floorMod(hash ^ (hash >>> 16), shards.length);
    }

    int shards() {
        return shards.length;
    }
}
