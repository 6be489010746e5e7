package dev.parvi.persistence.pekkojournal;

import com.google.protobuf.Message;
import dev.parvi.core.logs.DataKind;
import dev.parvi.entity.util.EntityName;
import java.util.Optional;
import java.util.ServiceLoader;

/**
 * Maps a Pekko journal to Parvi: persistence ids to entities, and stored payloads to events. Users implement it in a public class with a
 * constructor without parameters, and name that class in {@code META-INF/services/dev.parvi.persistence.pekkojournal.JournalMapping}.
 *
 * <p>Several threads call both methods at once. The results must always be the same, because an interrupted import repeats the calls.
 */
public interface JournalMapping {
    /** Returns the entity for this persistence id, or an empty result to skip it. Two persistence ids must not map to the same entity. */
    Optional<Target> entity(String persistenceId);

    /**
     * Converts a stored event to the entity's event message. An exception ends the import of this entity. Events that were already stored
     * remain, and the next import continues after them.
     */
    Message event(Target entity, JournalEvent stored);

    /**
     * Returns the single mapping that this class loader provides. Throws an {@link IllegalArgumentException} if there is none, or more than
     * one.
     */
    static JournalMapping find(ClassLoader loader) {
        var found = ServiceLoader.load(JournalMapping.class, loader).stream().toList();
        if (found.size() == 1) return found.get(0).get();
        var file = "META-INF/services/" + JournalMapping.class.getName();
        throw new IllegalArgumentException(
                found.isEmpty()
                        ? "there is no JournalMapping: add a jar with a " + file + " to the folder of the entities"
                        : "there is more than one JournalMapping: "
                                + found.stream()
                                        .map(each -> each.type().getName())
                                        .toList());
    }

    /**
     * An entity of Parvi.
     *
     * @param type the type as in the URL, such as {@code account}
     * @param id the decoded id as in the URL
     */
    record Target(String type, String id) {
        public Target {
            if (type.isEmpty() || DataKind.isReserved(type) || type.contains("/"))
                throw new IllegalArgumentException("\"" + type + "\" is not an entity type");
            if (id.isEmpty()) throw new IllegalArgumentException("an entity of type " + type + " without an id");
        }

        /** Returns the entity's name in the event store. */
        public String persistenceId() {
            return new EntityName(type, id).text();
        }
    }
}
