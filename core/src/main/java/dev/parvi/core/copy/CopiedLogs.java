package dev.parvi.core.copy;

import dev.parvi.core.logs.DataKind;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EntityListing.EntityPage;
import dev.parvi.persistence.EventStore;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Decides which logs of a store belong to a copy of it. */
public final class CopiedLogs {

    private static final int PAGE = 500;

    private CopiedLogs() {}

    /** Returns whether the id names an entity with this prefix, or a log about such an entity. */
    static boolean isCopied(String id, String prefix) {
        return DataKind.of(id).copy() == DataKind.Copy.ENTRIES
                && DataKind.entityOf(id).startsWith(prefix);
    }

    /** Returns what a log adds to the totals. The totals are shown to users, so they count only entities, and none of Parvi's own logs. */
    static Totals counted(String id, Totals totals) {
        return DataKind.isEntity(id) ? totals : Totals.NONE;
    }

    /** Returns whether the store has anything that a copy with this prefix could contain. */
    public static boolean hasAny(EventStore store, String prefix) {
        return pages(store, prefix)
                .flatMap(List::stream)
                .anyMatch(
                        extent -> isCopied(extent.entity(), prefix) && DataKind.of(extent.entity()) != DataKind.TOPICS);
    }

    /** Lists all logs with this prefix. Each page is read when the stream needs it, and may be empty. */
    static Stream<List<EntityExtent>> pages(EventStore store, String prefix) {
        Function<String, Optional<EntityPage>> read =
                cursor -> Optional.of(StoreRetries.get(() -> store.entities(prefix, cursor, PAGE)));
        return Stream.iterate(
                        read.apply(""),
                        Optional::isPresent,
                        page -> page.map(EntityPage::next)
                                .filter(next -> !next.isEmpty())
                                .flatMap(read))
                .map(page -> page.orElseThrow().entities());
    }

    /** Each entity type that has had an import has a log that records the import. Returns the types whose import logs are in this list. */
    static Stream<String> importedTypes(List<EntityExtent> logs) {
        return logs.stream()
                .map(EntityExtent::entity)
                .filter(log -> DataKind.of(log) == DataKind.IMPORTS)
                .map(log -> log.substring(DataKind.IMPORTS.prefix().length()));
    }
}
