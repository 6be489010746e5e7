package dev.parvi.core.copy;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.schema.StoredCatalog;
import dev.parvi.core.store.FeedAfterImport;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.ExportBlock;
import dev.parvi.protobuf.ExportCut;
import dev.parvi.protobuf.ExportHeader;
import dev.parvi.protobuf.ImportMark;
import dev.parvi.protobuf.PendingImport;
import dev.parvi.protobuf.PendingImports;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Completes exports and cuts that lack a field, so that the rest of this package reads only one form. Users may import an old file at any time, so
 * these methods cannot be removed.
 */
final class OlderExports {
    private static final int PAGE = 500;

    private OlderExports() {}

    /** Returns whether the export has a cut. An export without an id has none: it has only histories, each from a different moment. */
    static boolean hasCut(ExportHeader header) {
        return !header.getId().isEmpty();
    }

    /**
     * Returns a function that must be applied, in order, to the blocks after this header. In an export without a cut, blocks do not say whether they
     * continue a history, so the function sets that flag.
     */
    static UnaryOperator<ExportBlock> completion(ExportHeader header) {
        if (hasCut(header)) return UnaryOperator.identity();
        var begun = new HashSet<String>();
        return block -> {
            if (!block.hasEvents()) return block;
            var events = block.getEvents();
            var continues = events.getEnds() ? begun.remove(events.getEntity()) : !begun.add(events.getEntity());
            return block.toBuilder()
                    .setEvents(events.toBuilder().setContinues(continues))
                    .build();
        };
    }

    /**
     * If a cut does not list its pending imports (see the package description), infers them from the target. While a copy is stored, each entity type
     * that gets events also gets an import mark in the target. This method examines the types with such a mark, so call it only when the copy is
     * complete.
     *
     * @param catalog the catalog of the source
     */
    static ExportCut completed(EventStore target, ExportCut cut, ExportHeader catalog, String prefix) {
        if (cut.hasImports()) return cut;
        var pending = CopiedLogs.pages(target, DataKind.IMPORTS.prefix())
                .flatMap(CopiedLogs::importedTypes)
                .filter(type -> EntityName.prefixOf(type).startsWith(prefix))
                // If the cut lacks the positions of consumers, it is unknown where the consumers of a type in the
                // catalog were. Such a type is left out, so that its consumers stay stopped.
                .filter(type ->
                        cut.getHasProgress() || !StoredCatalog.typesIn(catalog).contains(type))
                .flatMap(type -> pendingOf(target, cut, catalog, type).stream())
                .toList();
        return cut.toBuilder()
                .setImports(PendingImports.newBuilder().addAllPending(pending))
                .build();
    }

    /**
     * Infers whether the source had a pending import of this type. After an import, the first consumer worker that starts stores a stopped position
     * for each consumer. The import is therefore pending if such a position exists. It is also pending if the type has events from a Pekko journal
     * but no positions, because no worker has started yet.
     */
    private static Optional<PendingImport> pendingOf(
            EventStore target, ExportCut cut, ExportHeader catalog, String type) {
        var consumers = catalog.getConsumers().getConsumersList().stream()
                .filter(consumer -> consumer.getEntityType().equals(type))
                .toList();
        var stops = consumers.stream()
                .flatMap(consumer -> positionsOf(target, consumer.getName(), Workers.quarters()))
                .map(ConsumerPosition::getStopped)
                .toList();
        if (!stops.isEmpty() && !stops.contains(Positions.IMPORTED)) return Optional.empty();
        // Many types have no consumer, and a search of all their entities would delay each restore. For such a type,
        // only one page is searched.
        var hasJournal = hasJournal(target, type, consumers.isEmpty() ? 1 : Long.MAX_VALUE);
        if (stops.isEmpty() && !hasJournal) return Optional.empty();
        return Optional.of(PendingImport.newBuilder()
                .setEntityType(type)
                .setStopsAll(!stops.contains(""))
                // Only the import of a Pekko journal records where it ends. But the import of an export also stops
                // consumers, so stopped positions do not show which kind it was. The import of an export begins a new
                // generation, so generation 0 indicates a journal.
                .setHasEnd(hasJournal && (stops.isEmpty() || cut.getGeneration() == 0))
                .build());
    }

    private static Stream<ConsumerPosition> positionsOf(EventStore target, String consumer, List<Integer> workers) {
        return workers.stream().flatMap(worker -> {
            var stored = StoreRetries.get(new PositionLog(new StoreAdapter(target), consumer, worker)::read);
            return Positions.isDivided(stored)
                    ? positionsOf(target, consumer, Workers.partsOf(worker))
                    : stored.stream();
        });
    }

    private static boolean hasJournal(EventStore target, String type, long pagesMax) {
        return CopiedLogs.pages(target, EntityName.prefixOf(type))
                .filter(page -> !page.isEmpty())
                .limit(pagesMax)
                .flatMap(page -> StoreRetries.events(target, page, extent -> extent.deleted() + 1).stream())
                .anyMatch(event -> FeedAfterImport.isJournal(event.writer()));
    }

    /**
     * Adds {@code served_until_millis} to the mark of a finished import that lacks it. That field is the time of the last event that a node stored
     * before the import, and a cut needs it. The result lies before the times of all events that follow the import in the feed.
     */
    static ImportMark completed(EventStore store, String type, ImportMark mark) {
        if (mark.getEnd().isEmpty() || mark.hasServedUntilMillis()) return mark;
        var millis = new ImportGuards(store).servedUntilMillis(type);
        StoreRetries.get(store::awaitFeed);
        try {
            for (var worker : Workers.quarters())
                millis = Math.min(millis, firstMillis(new StoreAdapter(store), worker, type, mark.getEnd()) - 1);
        } catch (DeliveryStore.CursorLost lost) {
            // The source's own feed no longer has the end of the import, so its consumers cannot start there. The end
            // is dropped, so that the consumers of the copy behave in the same way.
            return mark.toBuilder().clearEnd().build();
        }
        return mark.toBuilder().setServedUntilMillis(millis).build();
    }

    private static long firstMillis(StoreAdapter logs, int worker, String type, String from) {
        var first = Long.MAX_VALUE;
        for (var next = from; ; ) {
            var cursor = next;
            var page = StoreRetries.get(() -> logs.feed(worker, type, cursor, PAGE));
            for (var entry : page.events())
                if (entry.event().getTimeMillis() > 0)
                    first = Math.min(first, entry.event().getTimeMillis());
            if (page.isLast()) return first;
            next = page.next();
        }
    }
}
