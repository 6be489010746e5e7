package dev.parvi.persistence;

import dev.parvi.persistence.EventStore.LostCursor;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lists the entities of a store. A part of the {@link EventStore}. */
public interface EntityListing {
    /**
     * Lists the entities that have or had events, in an order that depends on the store. Entities that exist when the listing begins appear
     * exactly once; later ones may appear.
     *
     * @param prefix the start of the wanted ids; empty for all
     * @param cursor empty for the first page, then {@link EntityPage#next}. It is valid only for this store and this prefix. An invalid one
     *     fails with {@link LostCursor}, or continues at an undefined position
     * @param max the maximum number of entities, at least 1. A page may contain fewer, or none, without being the last
     */
    CompletableFuture<EntityPage> entities(String prefix, String cursor, int max);

    /** Returns false if each listing reads the whole store, whatever its prefix is. */
    default boolean listsByPrefix() {
        return true;
    }

    /**
     * An entity in a listing.
     *
     * @param head the head at the time of the listing; it may include events that were never acknowledged and are discarded later
     * @param deleted the events up to this revision were deleted on purpose
     */
    record EntityExtent(String entity, long head, long deleted) {}

    /**
     * A page of a listing.
     *
     * @param next the cursor of the next page; empty after the last one
     */
    record EntityPage(List<EntityExtent> entities, String next) {
        public EntityPage {
            entities = List.copyOf(entities);
        }

        /** Returns the upper bound of all ids with this prefix, in the order of their UTF-8 bytes. No id contains this noncharacter. */
        public static String behind(String prefix) {
            return prefix + Character.toString(Character.MAX_CODE_POINT);
        }

        /** For stores that list entities in the order of their ids: throws {@link LostCursor} if the cursor is invalid. */
        public static void requireOrdered(String prefix, String cursor) {
            if (!cursor.isEmpty() && !cursor.startsWith(prefix))
                throw new LostCursor(cursor, "it does not begin with \"" + prefix + "\"");
        }

        /** For stores that list entities in the order of their ids: a page that is not full is the last. */
        public static EntityPage ordered(List<EntityExtent> entities, int max) {
            return new EntityPage(
                    entities,
                    entities.size() < max
                            ? ""
                            : entities.get(entities.size() - 1).entity());
        }
    }
}
