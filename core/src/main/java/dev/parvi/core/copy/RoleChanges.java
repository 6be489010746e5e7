package dev.parvi.core.copy;

import dev.parvi.entity.util.Generations;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoredRole;
import dev.parvi.protobuf.ExportCut;
import dev.parvi.protobuf.StoreRole;
import java.util.UUID;

/** Reads and changes the {@link StoredRole} of a store. The methods block until the store has answered. */
public final class RoleChanges {
    private RoleChanges() {}

    public static StoredRole read(EventStore store) {
        return StoreRetries.get(() -> StoredRole.read(store));
    }

    /** Throws {@link TransferFailure} if another process has changed the role since it was read. */
    public static StoredRole store(EventStore store, StoredRole known, StoreRole.Builder next) {
        var role = next.build();
        return StoreRetries.get(() -> known.replace(store, role))
                .orElseThrow(() -> new TransferFailure("Another process has promoted or restored the store meanwhile"));
    }

    /**
     * Returns the role of a primary that is the source of a backup or standby. Such a copy refers to its source by id, so the store gets an id if it
     * has none.
     */
    public static StoreRole ofSource(EventStore store) {
        while (true) {
            var known = read(store);
            if (!known.isPrimary()) throw new TransferFailure("The source is not a primary: " + describe(known));
            if (!known.role().getId().isEmpty()) return known.role();
            var named = known.role().toBuilder()
                    .setId(idAfter(UUID.randomUUID() + "/"))
                    .build();
            var unused = StoreRetries.get(() -> known.replace(store, named));
        }
    }

    /** Returns a new id for a copy of the store with this id. */
    public static String idAfter(String source) {
        return familyOf(source) + UUID.randomUUID();
    }

    /** Returns the part of an id that a store shares with its copies. */
    public static String familyOf(String id) {
        return id.substring(0, id.indexOf('/') + 1);
    }

    /** Reserves a generation that is greater than both the generation of the target's role and the generation of the cut. */
    public static long nextGeneration(StoreRole role, ExportCut cut, CopyHost host) {
        return host.reserveGeneration(
                Generations.next(Math.max(role.getGeneration(), cut.getGeneration()), host.instant()));
    }

    /** Returns the role of a primary for a store whose copy is complete. The fields that tracked the progress of the copy are dropped. */
    public static StoreRole.Builder primary(StoreRole role, ExportCut cut) {
        return StoreRole.newBuilder()
                .setId(role.getId())
                .setGeneration(role.getGeneration())
                .setCut(cut.toBuilder().clearCatalog());
    }

    /**
     * Marks the role of a primary as paused. A node of release 7 refuses to start on a paused store, and prints the field {@code source} in its error
     * message. That field is therefore set to a text that explains the pause.
     */
    public static StoreRole.Builder paused(StoreRole.Builder primary) {
        return primary.setKind(StoreRole.Kind.PAUSED).setSource("another store, and waits for parvi store resume");
    }

    /** Ends the pause of a store. Returns false if it has none, and throws {@link TransferFailure} unless it is a primary. */
    public static boolean resume(EventStore store) {
        while (true) {
            var known = read(store);
            if (!known.isPrimary()) throw new TransferFailure("Only a primary can be resumed, but " + describe(known));
            if (!known.isPaused()) return false;
            var resumed = known.role().toBuilder().clearKind().clearSource().build();
            if (StoreRetries.get(() -> known.replace(store, resumed)).isPresent()) return true;
        }
    }

    public static String describe(StoredRole known) {
        if (known.isPrimary()) return "it is a primary";
        return known.isStandby()
                ? "it is a standby of " + known.role().getSource()
                : "it has an unfinished copy of " + known.role().getSource();
    }
}
