package dev.parvi.core.schema;

import com.google.protobuf.ByteString;
import dev.parvi.core.alarms.AlarmWorker;
import dev.parvi.core.process.ProcessWorker;
import dev.parvi.core.schema.SchemaCheck.Problem;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.UnusableStore;
import dev.parvi.protobuf.ConsumerCatalog;
import dev.parvi.protobuf.DeclaredConsumer;
import dev.parvi.protobuf.schema.EventSchemas;
import dev.parvi.protobuf.schema.PublishedNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * One comparison of the consumers in a store with those of a release. A consumer that is missing may have been renamed, and would then handle
 * all events again. Blocks until the store responds; throws {@link UnusableStore} if it fails.
 */
public final class ConsumerCheck {
    private final EventStore store;
    private final List<DeclaredConsumer> declared;
    private final StoredMessage<ConsumerCatalog> catalog;
    private final Map<String, DeclaredConsumer> stored = new TreeMap<>();
    /** The digest of each entity type that this release serves. */
    private final Map<String, ByteString> release = new TreeMap<>();
    /** The consumers of this release that the store has never seen. */
    private final List<DeclaredConsumer> added;

    private final boolean hasPositions;

    private final Set<String> former = new TreeSet<>();

    /**
     * Reads the consumers of the store.
     *
     * @param types the entity types of the release; consumers of other types run on other nodes
     * @param removed the names of the consumers that were removed on purpose
     */
    public ConsumerCheck(
            EventStore store,
            Collection<EntityType<?, ?>> types,
            Collection<DeclaredConsumer> declared,
            Collection<String> removed) {
        this.store = store;
        this.declared = declared.stream()
                .sorted(Comparator.comparing(DeclaredConsumer::getName))
                .toList();
        this.catalog = StoreReads.get(StoredConsumers.read(store));
        types.forEach(type -> release.put(type.name(), digest(type)));
        catalog.message().getConsumersList().forEach(consumer -> stored.put(consumer.getName(), consumer));
        this.added = this.declared.stream()
                .filter(consumer -> !stored.containsKey(consumer.getName()))
                .filter(consumer -> !StoredConsumers.hasPosition(store, consumer.getName()))
                .toList();
        // The search is slow on Cassandra, so it waits until it matters: for a possible rename, and before a name is
        // forgotten.
        var matters = !added.isEmpty() || !removed.isEmpty();
        // A new store is marked at once, or its first consumer would cause the search when the store is large.
        var isKnown = catalog.message().getHasPositions()
                || catalog.revision() == 0 && StoredConsumers.hasSurelyNoPositions(store);
        this.hasPositions = isKnown || matters;
        if (matters && !isKnown)
            for (var name : StoredConsumers.withPositions(store))
                stored.putIfAbsent(
                        name, DeclaredConsumer.newBuilder().setName(name).build());
        former.addAll(catalog.message().getFormerList());
        // A restored store may have their steps without their names.
        former.addAll(removed);
        stored.keySet().removeAll(removed);
    }

    /**
     * Reads the consumers of the store for a release of which only the code is known, not the settings. It is assumed to keep the consumers that settings
     * declare.
     *
     * @param inUse the consumers of the release that uses the store, for a store that has recorded none
     */
    public static ConsumerCheck ofCode(
            EventStore store,
            Collection<EntityType<?, ?>> types,
            Collection<EventConsumer<?>> consumers,
            Collection<EventConsumer<?>> inUse,
            Collection<String> removed) {
        var declared = new ArrayList<DeclaredConsumer>();
        AlarmWorker.addedTo(consumers, types).forEach(consumer -> declared.add(describe(consumer, false)));
        for (var consumer :
                StoreReads.get(StoredConsumers.read(store)).message().getConsumersList())
            if (consumer.getConfigured() && !removed.contains(consumer.getName())) declared.add(consumer);
        var check = new ConsumerCheck(store, types, declared, removed);
        for (var consumer : inUse) {
            var known = check.stored.getOrDefault(consumer.name(), DeclaredConsumer.getDefaultInstance());
            if (known.getEntityType().isEmpty() && !removed.contains(consumer.name()))
                check.stored.put(consumer.name(), describe(consumer, false));
        }
        return check;
    }

    /**
     * Describes a consumer of a release.
     *
     * @param isConfigured whether settings declare it instead of a class
     */
    public static DeclaredConsumer describe(EventConsumer<?> consumer, boolean isConfigured) {
        var event = consumer.type().event().getDescriptorForType();
        return DeclaredConsumer.newBuilder()
                .setName(consumer.name())
                .setEntityType(consumer.type().name())
                .setConfigured(isConfigured)
                .addAllPublishedNames(isConfigured ? PublishedNames.current(event) : List.of())
                .build();
    }

    /** Includes the {@code .proto} file, so that a new release that has lost a consumer is not taken for an earlier one that never had it. */
    private ByteString digest(EntityType<?, ?> type) {
        var names = declared.stream()
                .filter(consumer -> consumer.getEntityType().equals(type.name()))
                .map(DeclaredConsumer::getName)
                .collect(Collectors.joining("\n", type.name() + "\n", "\n"));
        return EventSchemas.digest(ByteString.copyFromUtf8(names)
                .concat(type.service().getFile().toProto().toByteString()));
    }

    /** Returns the consumers of the store and of this release, except those that were removed. */
    public Collection<DeclaredConsumer> all() {
        var all = new TreeMap<>(stored);
        declared.forEach(consumer -> all.merge(consumer.getName(), consumer, ConsumerCheck::withFirstNames));
        return all.values();
    }

    private static DeclaredConsumer withFirstNames(DeclaredConsumer before, DeclaredConsumer now) {
        if (before.getPublishedNamesCount() == 0) return now;
        return now.toBuilder()
                .clearPublishedNames()
                .addAllPublishedNames(before.getPublishedNamesList())
                .build();
    }

    /** Returns the consumers in the store that this release lacks, although they are or may be of its entity types. */
    public List<DeclaredConsumer> missing() {
        return stored.values().stream()
                .filter(before -> before.getEntityType().isEmpty() || release.containsKey(before.getEntityType()))
                .filter(before -> declared.stream()
                        .noneMatch(now -> now.getName().equals(before.getName()) && mayBeOf(before, now)))
                .toList();
    }

    private static boolean mayBeOf(DeclaredConsumer before, DeclaredConsumer now) {
        return before.getEntityType().isEmpty() || before.getEntityType().equals(now.getEntityType());
    }

    /**
     * Returns a problem for each missing consumer, with two exceptions. A release that has run before may return, as in a rolling update. A
     * position without a type may be of another node's type or of a consumer that was removed long ago, so it only matters beside a new one.
     */
    public List<Problem> problems() {
        return missing().stream()
                .filter(before -> before.getEntityType().isEmpty()
                        ? !added.isEmpty()
                        : !catalog.message().getReleasesList().contains(release.get(before.getEntityType())))
                .map(before -> new Problem("Consumers", before.getEntityType(), explain(before), ""))
                .toList();
    }

    /**
     * Returns a problem for each class that has the name of a removed consumer, because it would send the commands that this consumer has scheduled.
     * A release that has run before may return, and the worker of a process type or an alarm rightly continues.
     *
     * @param accepted the entity types whose consumers may continue at their old positions
     */
    public List<Problem> reusedNames(Collection<String> accepted) {
        var known = catalog.message();
        return declared.stream()
                .filter(now -> known.getFormerList().contains(now.getName()) && !accepted.contains(now.getEntityType()))
                .filter(now -> known.getConsumersList().stream()
                        .noneMatch(each -> each.getName().equals(now.getName())))
                .filter(now -> !now.getConfigured()
                        && !ProcessWorker.isNameOf(now.getName(), now.getEntityType())
                        && !AlarmWorker.isNameOf(now.getName(), now.getEntityType()))
                .filter(now -> !known.getReleasesList().contains(release.get(now.getEntityType())))
                .filter(now -> StoredConsumers.hasPosition(store, now.getName()))
                .map(now -> new Problem(
                        "Consumers",
                        now.getEntityType(),
                        "The consumer \"" + now.getName()
                                + "\" has the name of a removed one, and would continue at its position and send its scheduled commands. Give it another name."
                                + " To continue there, add " + now.getEntityType() + " to parvi.node.accepted-changes",
                        ""))
                .toList();
    }

    private String explain(DeclaredConsumer before) {
        var name = before.getName();
        if (AlarmWorker.isNameOf(name, before.getEntityType()))
            return "The type " + before.getEntityType()
                    + " has had an alarm, but has none in this release. If it was removed, add " + name
                    + " to parvi.node.removed-consumers";
        if (declared.stream().anyMatch(now -> now.getName().equals(name)))
            return "The consumer \"" + name + "\" has its position in the events of " + before.getEntityType()
                    + ", but now receives those of another type. Give it another name, and add " + name
                    + " to parvi.node.removed-consumers";
        var successors = added.stream().filter(now -> mayBeOf(before, now)).toList();
        var renamed = successors.isEmpty()
                ? "If it was renamed, "
                : successors.stream()
                        .map(now -> '"' + now.getName() + '"')
                        .collect(Collectors.joining(
                                " or ", "If it was renamed to ", ", which would start without its position, "));
        var isConfigured = successors.isEmpty()
                ? before.getConfigured()
                : successors.stream().allMatch(DeclaredConsumer::getConfigured);
        var keep = isConfigured
                ? "write name = \"" + name + "\" in its settings"
                : "write @Override public String name() { return \"" + name + "\"; } in its class";
        return "The store has the consumer \"" + name + "\", but this release does not. " + renamed + keep
                + ". If it was removed, add " + name
                + " to parvi.node.removed-consumers; its scheduled commands are then never sent";
    }

    /**
     * Adds the consumers of this release to those in the store, unless there are problems. Returns false, and stores nothing, if another node
     * has done so in the meantime: then the comparison has to be repeated.
     */
    public boolean record() {
        if (!problems().isEmpty()) return true;
        var releases = new LinkedHashSet<>(catalog.message().getReleasesList());
        releases.addAll(release.values());
        var next = ConsumerCatalog.newBuilder()
                .addAllConsumers(all())
                .addAllReleases(releases)
                .addAllFormer(former)
                .setHasPositions(hasPositions)
                .build();
        return next.equals(catalog.message()) || catalog.replace(store, next);
    }
}
