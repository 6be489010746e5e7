package dev.parvi.core.copy;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.schema.StoredCatalog;
import dev.parvi.core.store.FeedAfterImport;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.ExportCut;
import dev.parvi.protobuf.ExportHeader;
import dev.parvi.protobuf.PendingImport;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Infers the pending imports from the content of a complete copy, because release 6 and earlier ones have not recorded them in their cuts.
 *
 * @param catalog the catalog of the source
 */
record EarlierImports(EventStore target, ExportCut cut, ExportHeader catalog) {
    /** The copy has marked each type that has got events. */
    List<PendingImport> find(String prefix) {
        return CopiedLogs.pages(target, DataKind.IMPORTS.prefix())
                .flatMap(CopiedLogs::importedTypes)
                .filter(type -> EntityName.prefixOf(type).startsWith(prefix))
                // Without progress, a served type may have had consumers of which nothing is known.
                .filter(type ->
                        cut.getHasProgress() || !StoredCatalog.typesIn(catalog).contains(type))
                .flatMap(type -> pendingOf(type).stream())
                .toList();
    }

    /** The first worker after an import gives each consumer a stopped position. So a journal without any position still waits for that worker. */
    private Optional<PendingImport> pendingOf(String type) {
        var consumers = catalog.getConsumers().getConsumersList().stream()
                .filter(consumer -> consumer.getEntityType().equals(type))
                .toList();
        var stops = consumers.stream()
                .flatMap(consumer -> positionsOf(consumer.getName(), Workers.quarters()))
                .map(ConsumerPosition::getStopped)
                .toList();
        if (!stops.isEmpty() && !stops.contains(Positions.IMPORTED)) return Optional.empty();
        // Many types have no consumer, and a search of all their entities would delay each restore.
        var hasJournal = hasJournal(type, consumers.isEmpty() ? 1 : Long.MAX_VALUE);
        if (stops.isEmpty() && !hasJournal) return Optional.empty();
        return Optional.of(PendingImport.newBuilder()
                .setEntityType(type)
                .setStopsAll(!stops.contains(""))
                // The import of an export stops consumers too, but begins a generation and has no end.
                .setHasEnd(hasJournal && (stops.isEmpty() || cut.getGeneration() == 0))
                .build());
    }

    private Stream<ConsumerPosition> positionsOf(String consumer, List<Integer> workers) {
        return workers.stream().flatMap(worker -> {
            var stored = StoreRetries.get(new PositionLog(new StoreAdapter(target), consumer, worker)::read);
            return Positions.isDivided(stored) ? positionsOf(consumer, Workers.partsOf(worker)) : stored.stream();
        });
    }

    private boolean hasJournal(String type, long pagesMax) {
        return CopiedLogs.pages(target, EntityName.prefixOf(type))
                .filter(page -> !page.isEmpty())
                .limit(pagesMax)
                .flatMap(page -> StoreRetries.events(target, page, extent -> extent.deleted() + 1).stream())
                .anyMatch(event -> FeedAfterImport.isJournal(event.writer()));
    }
}
