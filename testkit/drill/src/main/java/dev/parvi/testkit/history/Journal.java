package dev.parvi.testkit.history;

import com.google.protobuf.Message;
import dev.parvi.entity.Entity;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.EventRecord;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The stored events, read after the run: a history is checked against them. Implemented by event stores and by anything else that can list
 * an entity's events.
 */
public interface Journal {
    /** Returns the journal of this store. Reads wait up to a minute while the store is busy. */
    static Journal of(EventStore store) {
        return new StoredJournal(store);
    }

    /**
     * Passes all events of the entity to the reader, in order.
     *
     * @return the revision of the last event that the entity ever had, 0 if it had none
     */
    long read(String entity, Reader reader);

    /**
     * Returns all stored entities of a type, or an empty set if the journal cannot list them. The judge also checks entities that no client
     * addressed, because a command may have been stored under the wrong entity.
     */
    default Set<String> entities(String type) {
        return Set.of();
    }

    /**
     * Replays all stored entities of a type, and returns their states by id. Deleted entities are left out, and so are those that cannot be
     * replayed, which the checker {@code replay} reports.
     */
    default <S extends Message> Map<String, S> states(Entity<S, ?> entity) {
        var states = new TreeMap<String, S>();
        for (var name : entities(entity.type().name()))
            Rerun.state(entity, name, this)
                    .ifPresent(state -> states.put(EntityName.parse(name).id(), state));
        return states;
    }

    /** Receives the events of one entity. */
    interface Reader {
        /** Called for each event that exists. */
        void onEvent(long revision, EventRecord event);

        /**
         * Called if the event of this revision is missing or corrupt, and was not deleted on purpose.
         *
         * @param what the rest of a sentence that begins with "the record of the entity at this revision"
         */
        void onDamage(long revision, String what);
    }
}
