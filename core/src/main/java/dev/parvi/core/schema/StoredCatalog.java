package dev.parvi.core.schema;

import com.google.protobuf.Message;
import dev.parvi.core.logs.DataKind;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.UnusableStore;
import dev.parvi.protobuf.DeclaredConsumer;
import dev.parvi.protobuf.EventSchema;
import dev.parvi.protobuf.ExportHeader;
import dev.parvi.protobuf.RpcCatalog;
import dev.parvi.protobuf.SchemaCatalog;
import dev.parvi.protobuf.schema.EventSchemas;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Copies what a store knows about its releases to an export, and back. Throws {@link UnusableStore} if the store does not respond. */
public final class StoredCatalog {
    private StoredCatalog() {}

    static CompletableFuture<StoredMessage<SchemaCatalog>> schemas(EventStore store) {
        return StoredMessage.read(store, DataKind.SCHEMAS.prefix(), SchemaCatalog.getDefaultInstance());
    }

    static CompletableFuture<StoredMessage<RpcCatalog>> rpcs(EventStore store) {
        return StoredMessage.read(store, DataKind.RPCS.prefix(), RpcCatalog.getDefaultInstance());
    }

    /** Returns a header with the catalog of the store. Does not block. */
    public static CompletableFuture<ExportHeader> export(EventStore store) {
        return schemas(store)
                .thenCombine(
                        rpcs(store),
                        (schemas, rpcs) -> ExportHeader.newBuilder()
                                .setSchemas(schemas.message())
                                .setRpcs(rpcs.message()))
                .thenCombine(
                        StoredConsumers.read(store),
                        (header, consumers) ->
                                header.setConsumers(consumers.message()).build());
    }

    /** Returns the entity types that nodes have served. */
    public static List<String> typesIn(ExportHeader catalog) {
        return Stream.concat(
                        catalog.getSchemas().getSchemasList().stream()
                                .filter(schema -> !EventSchemas.isOfState(schema))
                                .map(EventSchema::getEntityType),
                        catalog.getConsumers().getConsumersList().stream().map(DeclaredConsumer::getEntityType))
                .filter(type -> !type.isEmpty())
                .distinct()
                .toList();
    }

    /** Adds the catalog of an export. The target keeps the entries that it has, because its nodes have compared their code with them. */
    public static void add(EventStore target, ExportHeader header) {
        update(
                target,
                () -> schemas(target),
                own -> own.toBuilder()
                        .addAllSchemas(others(
                                header.getSchemas().getSchemasList(), own.getSchemasList(), EventSchema::getEntityType))
                        .build());
        var rpcs = header.getRpcs();
        update(
                target,
                () -> rpcs(target),
                own -> own.toBuilder()
                        .addAllRequests(
                                others(rpcs.getRequestsList(), own.getRequestsList(), EventSchema::getEntityType))
                        .addAllReplies(others(rpcs.getRepliesList(), own.getRepliesList(), EventSchema::getEntityType))
                        .build());
        var consumers = header.getConsumers();
        update(
                target,
                () -> StoredConsumers.read(target),
                own -> own.toBuilder()
                        .addAllConsumers(
                                others(consumers.getConsumersList(), own.getConsumersList(), DeclaredConsumer::getName))
                        .addAllReleases(others(consumers.getReleasesList(), own.getReleasesList(), digest -> digest))
                        .build());
    }

    /** Replaces the catalog of a store that is a copy of the exported one. */
    public static void replace(EventStore target, ExportHeader header) {
        update(target, () -> schemas(target), own -> header.getSchemas());
        update(target, () -> rpcs(target), own -> header.getRpcs());
        update(target, () -> StoredConsumers.read(target), own -> header.getConsumers());
    }

    /** Records that a copy has brought steps of these consumers. The catalog of its source lacks those that were removed. */
    public static void addWriters(EventStore target, Collection<String> consumers) {
        update(target, () -> StoredConsumers.read(target), own -> {
            var unknown = new TreeSet<>(consumers);
            own.getConsumersList().forEach(consumer -> unknown.remove(consumer.getName()));
            own.getFormerList().forEach(unknown::remove);
            return own.toBuilder().addAllFormer(unknown).build();
        });
    }

    private static <T> List<T> others(List<T> exported, List<T> own, Function<T, ?> key) {
        var known = own.stream().map(key).collect(Collectors.toSet());
        return exported.stream()
                .filter(each -> !known.contains(key.apply(each)))
                .toList();
    }

    private static <M extends Message> void update(
            EventStore store, Supplier<CompletableFuture<StoredMessage<M>>> read, UnaryOperator<M> change) {
        while (true) {
            var stored = StoreReads.get(read.get());
            var next = change.apply(stored.message());
            if (next.equals(stored.message()) || stored.replace(store, next)) return;
        }
    }
}
