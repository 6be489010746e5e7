package dev.parvi.core.inspection;

import com.google.protobuf.Message;
import dev.parvi.core.copy.StoreRetries;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.CommandPipeline.Version;
import dev.parvi.entity.Entity;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EntitySnapshots;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.SnapshotRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The replay of one entity by one release, an event at a time. */
final class EntityReplay<S extends Message, E extends Message> {
    private static final int PAGE_EVENTS = 1_000;
    private final EventStore store;
    private final CommandPipeline<S, E> pipeline;
    private final EntityExtent extent;
    private final List<StoredEvent> page = new ArrayList<>();
    private @Nullable SnapshotRecord start;
    private int position;

    /**
     * @param start the snapshot from which to start; empty to replay all events
     */
    EntityReplay(EventStore store, Entity<S, E> entity, EntityExtent extent, Optional<EntitySnapshots.Loaded> start) {
        this.store = store;
        this.extent = extent;
        var id = extent.entity().substring(entity.type().name().length() + 1);
        this.pipeline = CommandPipeline.of(entity, id, CommandPipeline.Limits.NO_OUTCOMES);
        this.start = start.map(snapshot -> snapshot.envelope().getSnapshot()).orElse(null);
    }

    /** Returns false after the last event. */
    boolean next() {
        if (position == page.size() && !read()) return false;
        var event = page.get(position++);
        pipeline.replay(StoredEvents.require(event), event.revision());
        return true;
    }

    private boolean read() {
        if (start != null) pipeline.restore(start);
        start = null;
        if (pipeline.isDeleted() || pipeline.revision() >= extent.head()) return false;
        position = 0;
        StoreRetries.get(() -> {
            page.clear();
            return store.replay(extent.entity(), pipeline.revision() + 1, extent.head(), PAGE_EVENTS, page::add);
        });
        return !page.isEmpty();
    }

    S state() {
        return pipeline.state();
    }

    long revision() {
        return pipeline.revision();
    }

    /** Returns whether the entity is in no list, because it is deleted or has expired. */
    boolean isGone() {
        return pipeline.isDeleted() || pipeline.isExpired();
    }

    Version<S, E> version() {
        return pipeline.version();
    }
}
