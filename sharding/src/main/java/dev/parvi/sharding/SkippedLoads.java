package dev.parvi.sharding;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/**
 * The entities of an actor system that are starting without a read of the store, because they are presumed to be new. The journal asks for
 * them, since Pekko passes it only the name of an entity. Thread-safe.
 *
 * <p>An entry cannot apply to a later load: an entity has one actor at a time, and each actor sets or clears the entry before its recovery.
 */
public final class SkippedLoads implements Extension {
    private static final Id ID = new Id();

    private final Set<String> entities = ConcurrentHashMap.newKeySet();

    private SkippedLoads() {}

    public static SkippedLoads of(ActorSystem system) {
        return ID.get(system);
    }

    public boolean contains(String entity) {
        return entities.contains(entity);
    }

    void add(String entity) {
        entities.add(entity);
    }

    void remove(String entity) {
        entities.remove(entity);
    }

    private static final class Id extends AbstractExtensionId<SkippedLoads> {
        @Override
        public SkippedLoads createExtension(ExtendedActorSystem system) {
            return new SkippedLoads();
        }
    }
}
