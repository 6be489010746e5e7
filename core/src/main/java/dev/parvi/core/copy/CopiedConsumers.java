package dev.parvi.core.copy;

import dev.parvi.core.positions.ImportMarks;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.schema.StoredCatalog;
import dev.parvi.core.store.FeedAfterImport;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.ConsumerCatalog;
import dev.parvi.protobuf.DeclaredConsumer;
import dev.parvi.protobuf.ExportCut;
import dev.parvi.protobuf.ExportHeader;
import dev.parvi.protobuf.ImportMark;
import dev.parvi.protobuf.PendingImport;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Decides which consumers run once a copy is complete. While it is incomplete, the {@link ImportGuards} stop all consumers. */
public final class CopiedConsumers {
    private CopiedConsumers() {}

    /**
     * Lets each copied consumer run or wait as it would in the source. Consumers that were not copied stop. The call can be repeated until the store
     * is opened for nodes.
     *
     * @param catalog the catalog of the source
     */
    public static void release(EventStore target, ExportCut cut, ExportHeader catalog, String prefix) {
        var released = new ArrayList<>(StoredCatalog.typesIn(catalog));
        released.removeIf(type -> !isCopied(type, prefix));
        var imports = OlderExports.completed(target, cut, catalog, prefix).getImports();
        for (var pending : imports.getPendingList()) {
            if (isCopied(pending.getEntityType(), prefix)) mark(target, pending);
            if (pending.getStopsAll()) released.remove(pending.getEntityType());
        }
        if (!cut.getHasProgress()) return;
        var positions = new Positions(new StoreAdapter(target));
        var restored = catalog.getConsumers().getConsumersList().stream()
                .filter(consumer -> !consumer.getEntityType().isEmpty())
                .map(DeclaredConsumer::getName)
                .toList();
        for (var type : released) StoreRetries.get(() -> positions.continueAfterImport(type, restored));
        // For a consumer that is no longer deployed, the catalog does not record the entity type. It is thus unknown
        // whether the consumer belongs to the prefix. So such consumers are stopped only if the whole store was copied.
        if (prefix.isEmpty())
            for (var consumer : others(catalog.getConsumers(), restored))
                StoreRetries.get(() -> positions.stopIfNotCopied(consumer));
    }

    private static boolean isCopied(String type, String prefix) {
        return EntityName.prefixOf(type).startsWith(prefix);
    }

    private static void mark(EventStore target, PendingImport pending) {
        var mark = ImportMark.newBuilder();
        if (pending.getHasEnd()) {
            StoreRetries.get(() -> target.feedEnd().thenCompose(end -> target.awaitFeed()));
            mark.setEnd(FeedAfterImport.start(pending.getServedUntilMillis()))
                    .setServedUntilMillis(pending.getServedUntilMillis());
        }
        StoreRetries.get(() -> ImportMarks.open(new StoreAdapter(target), pending.getEntityType(), mark.build()));
    }

    /**
     * Returns the consumers that are no longer deployed. A position is copied with the list of its unhandled events, and for these consumers that
     * list grows without end. So no copy includes their positions.
     */
    private static List<String> others(ConsumerCatalog catalog, List<String> restored) {
        // Without this flag, the catalog may lack some consumers, and nodes find them by searching the store for
        // positions. Stopping a consumer stores a position, which that search would mistake for a missing consumer. So
        // in this case, no consumer is stopped.
        if (!catalog.getHasPositions()) return List.of();
        return Stream.concat(
                        catalog.getFormerList().stream(),
                        catalog.getConsumersList().stream().map(DeclaredConsumer::getName))
                .filter(name -> !restored.contains(name))
                .toList();
    }
}
