package dev.parvi.persistence.pekkojournal;

import dev.parvi.core.copy.ImportGuards;
import dev.parvi.core.copy.RoleChanges;
import dev.parvi.core.copy.StoreRetries;
import dev.parvi.core.positions.ImportMarks;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoredRole;
import java.util.List;

/** Keeps nodes away from a store until a last pass has ended for each type that a pass has begun. */
final class UnfinishedImport {
    private static final String SOURCE = "a Pekko journal";

    private final EventStore store;
    private final String prefix;
    private final ImportGuards guards;
    private final boolean isContinued;
    private StoredRole role;

    /** @param prefix the start of the names of the entities of this pass */
    UnfinishedImport(EventStore store, String prefix) {
        this.store = store;
        this.prefix = prefix;
        this.guards = new ImportGuards(store);
        this.role = ImportGuards.roleFor(store, SOURCE);
        this.isContinued = !role.isPrimary();
        add(prefix);
    }

    /** Returns whether an earlier pass has left the store closed. */
    boolean isContinued() {
        return isContinued;
    }

    void beforeAppend(JournalMapping.Target target) {
        add(EntityName.prefixOf(target.type()));
        guards.beforeAppend(target.persistenceId());
    }

    private synchronized void add(String unfinished) {
        if (!prefixes().contains(unfinished))
            role = RoleChanges.store(
                    store, role, ImportGuards.closed(role, SOURCE).addJournalPrefixes(unfinished));
    }

    synchronized List<String> prefixes() {
        return role.role().getJournalPrefixesList();
    }

    /** Returns the unfinished prefixes that this pass covers. */
    List<String> covered() {
        return prefixes().stream().filter(each -> each.startsWith(prefix)).toList();
    }

    synchronized void finish() {
        var covered = covered();
        for (var each : covered)
            if (!each.isEmpty())
                StoreRetries.get(() -> ImportMarks.finish(
                        new StoreAdapter(store), EntityName.parse(each).type()));
        var rest = prefixes().stream().filter(each -> !covered.contains(each)).toList();
        role = RoleChanges.store(
                store,
                role,
                rest.isEmpty()
                        ? ImportGuards.reopened(role)
                        : role.role().toBuilder().clearJournalPrefixes().addAllJournalPrefixes(rest));
    }
}
