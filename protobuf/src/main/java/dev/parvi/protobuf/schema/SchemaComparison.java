package dev.parvi.protobuf.schema;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.parvi.protobuf.EventSchema;
import dev.parvi.protobuf.SchemaField;
import dev.parvi.protobuf.SchemaType;
import dev.parvi.protobuf.schema.SchemaChange.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Compares the schema of stored events, requests or replies with the declaration of a release. */
public final class SchemaComparison {
    /** The types that read every value of another one correctly. */
    private static final Map<String, Set<String>> WIDER = Map.of(
            "bool", Set.of("int32", "int64", "uint32", "uint64"),
            "enum", Set.of("int32", "int64"),
            "int32", Set.of("int64"),
            "uint32", Set.of("uint64", "int64"),
            "sint32", Set.of("sint64"),
            "string", Set.of("bytes"));

    private static final Set<String> NOT_PACKED = Set.of("string", "bytes", "message", "group");

    private final StoredData data;
    private final EventSchema stored;
    private final EventSchema declared;
    private final Map<String, SchemaType> storedTypes;
    private final Map<String, SchemaType> declaredTypes;
    private final Map<String, SchemaType.Builder> merged = new LinkedHashMap<>();
    private final Set<List<String>> compared = new HashSet<>();
    private final List<SchemaChange> changes = new ArrayList<>();

    /** The rpc that is being compared, with its stored message. For events, it has the event message and an empty name. */
    private SchemaField root = SchemaField.getDefaultInstance();

    private SchemaComparison(StoredData data, EventSchema stored, EventSchema declared) {
        this.data = data;
        this.stored = stored;
        this.declared = declared;
        this.storedTypes = byName(stored);
        this.declaredTypes = byName(declared);
        declared.getTypesList().forEach(type -> merged.put(type.getName(), type.toBuilder()));
    }

    private static Map<String, SchemaType> byName(EventSchema schema) {
        return schema.getTypesList().stream().collect(Collectors.toMap(SchemaType::getName, type -> type));
    }

    /** Compares the events, requests or replies of one entity type. */
    public static SchemaComparison of(StoredData data, EventSchema stored, EventSchema declared) {
        var comparison = new SchemaComparison(data, stored, declared);
        comparison.compareNames();
        if (stored.getTypesCount() == 0) return comparison;
        if (comparison.isOneMessage()) comparison.compareEvents(stored.getTypes(0), declared.getTypes(0));
        else comparison.compareRpcs(stored.getTypes(0), declared.getTypes(0));
        return comparison;
    }

    /** Returns the dangerous changes between the first types of two schemas, whatever their names. */
    public static List<SchemaChange> ofMessage(EventSchema stored, EventSchema declared) {
        var comparison = new SchemaComparison(StoredData.MESSAGES, stored, declared);
        if (stored.getTypesCount() > 0) comparison.compareEvents(stored.getTypes(0), declared.getTypes(0));
        return comparison.changes();
    }

    /** Returns the dangerous changes; empty if this release reads all stored messages as they were meant. */
    public List<SchemaChange> changes() {
        return Collections.unmodifiableList(changes);
    }

    /** Returns the changes that matter when a node starts: a release that has run before may lack what later ones have added. */
    public List<SchemaChange> changesAtStart() {
        var hasRun = hasRun();
        return changes.stream()
                .filter(change -> !(hasRun && (change.kind() == Kind.LACKING || change.kind() == Kind.DROPPED)))
                .toList();
    }

    /** Returns the schema to store when a node starts. The return of an earlier release keeps that of the later one, if it fits both. */
    public EventSchema mergedAtStart() {
        return hasRun() && changesAtStart().isEmpty() ? withRevivedFields() : merged();
    }

    /** A release that returns stores states with the fields that a later one has dropped, so that one must be compared again. */
    private EventSchema withRevivedFields() {
        if (data != StoredData.STATES) return stored;
        var revived = stored.toBuilder();
        for (var type : revived.getTypesBuilderList())
            for (var field : type.getFieldsBuilderList())
                if (field.getRemoved()
                        && !field.getConverted()
                        && declaredTypes
                                .getOrDefault(type.getName(), SchemaType.getDefaultInstance())
                                .getFieldsList()
                                .stream()
                                .anyMatch(now -> now.getNumber() == field.getNumber() && !now.getRemoved())) {
                    field.clearRemoved();
                    revived.clearReleases().addReleases(EventSchemas.digest(declared));
                }
        return revived.build();
    }

    private boolean isOneMessage() {
        return data == StoredData.EVENTS || data == StoredData.STATES;
    }

    private boolean hasRun() {
        return stored.getReleasesList().contains(EventSchemas.digest(declared));
    }

    /**
     * Returns the schema of the stored messages once this release has added its own: the declaration, with the names and numbers that only
     * earlier releases had.
     */
    public EventSchema merged() {
        var names = new LinkedHashSet<>(stored.getEventNamesList());
        names.retainAll(declared.getEventNamesList());
        if (isOneMessage()) names.add(declared.getEventNames(0));
        var types = new LinkedHashMap<String, SchemaType>();
        addReachable(declared.getTypes(0).getName(), types);
        var releases = new LinkedHashSet<>(stored.getReleasesList());
        releases.add(EventSchemas.digest(declared));
        var schema = EventSchema.newBuilder()
                .setEntityType(declared.getEntityType())
                .addAllEventNames(names)
                .addAllReleases(releases);
        return schema.addAllTypes(types.values()).build();
    }

    private void addReachable(String name, Map<String, SchemaType> types) {
        var type = merged.containsKey(name) ? merged.get(name).build() : storedTypes.get(name);
        if (type == null || types.putIfAbsent(name, type) != null) return;
        for (var field : type.getFieldsList()) addReachable(field.getType(), types);
    }

    private void compareNames() {
        var event = declared.getTypes(0);
        for (var name : stored.getEventNamesList()) {
            if (declared.getEventNamesList().contains(name)) continue;
            changes.add(new SchemaChange(
                    event.getFile(),
                    event.getName(),
                    0,
                    "",
                    data + " are stored as " + name + ", but the " + (data == StoredData.STATES ? "state" : "event")
                            + " message is now " + event.getName(),
                    "if it was renamed, write " + formerName(name, event.getName()),
                    Kind.MISREAD,
                    (type, message) -> type.equals(name)));
        }
    }

    private static String formerName(String before, String now) {
        var options = new ArrayList<String>();
        if (!packageOf(before).equals(packageOf(now)))
            options.add("option (parvi.v1.former_package) = \"" + packageOf(before) + "\"; in the file");
        var formerMessage = before.substring(before.lastIndexOf('.') + 1);
        if (!now.substring(now.lastIndexOf('.') + 1).equals(formerMessage))
            options.add("option (parvi.v1.former_message) = \"" + formerMessage + "\"; in the message");
        return String.join(" and ", options);
    }

    private static String packageOf(String message) {
        return message.substring(0, Math.max(0, message.lastIndexOf('.')));
    }

    private void compareEvents(SchemaType before, SchemaType now) {
        root = SchemaField.newBuilder().addNames("").setType(before.getName()).build();
        compare(before, now);
    }

    /** Compares each rpc on its own, because rpcs that share a message may get different ones. Replies of a removed rpc are never read. */
    private void compareRpcs(SchemaType before, SchemaType now) {
        for (var rpc : before.getFieldsList()) {
            root = rpc;
            compared.clear();
            var same = named(now, rpc);
            var message = storedTypes.get(rpc.getType());
            if (same == null) {
                merged.computeIfPresent(
                        now.getName(),
                        (name, service) -> service.addFields(rpc.toBuilder().setRemoved(true)));
                if (data == StoredData.REQUESTS && !rpc.getRemoved())
                    changes.add(missingRpc(now.getFile(), now.getName(), rpc.getNames(0)));
            } else if (message != null) compare(message, type(same.getType()));
        }
    }

    /** Returns the change that a service no longer has a command. */
    public static SchemaChange missingRpc(String file, String service, String rpc) {
        return new SchemaChange(
                file,
                service,
                0,
                rpc,
                "the command " + rpc + " is missing in " + service,
                "keep its rpc until all scheduled commands of this name are sent",
                Kind.LACKING,
                (name, request) -> name.equals(rpc));
    }

    private void compare(SchemaType before, SchemaType now) {
        if (!compared.add(List.of(before.getName(), now.getName()))) return;
        for (var field : before.getFieldsList()) {
            var same = now.getFieldsList().stream()
                    .filter(other -> other.getNumber() == field.getNumber())
                    .findFirst();
            if (same.isEmpty()) compareMissing(before, field, now);
            else if (Collections.disjoint(field.getNamesList(), same.get().getNamesList()))
                reportOtherName(before, field, now, same.get());
            else compare(before, field, now, same.get());
        }
        compareOneofs(before, now);
        for (var field : now.getFieldsList())
            if (field.getRequired() && !isRequired(before, field.getNumber()))
                report(
                        now,
                        field,
                        name(field, now) + " is required, but earlier " + data + " may lack it",
                        "make it optional",
                        Kind.LACKING,
                        search(before, message -> !message.hasField(field.getNumber())));
    }

    private void compareMissing(SchemaType before, SchemaField field, SchemaType now) {
        merge(now, field.toBuilder().setRemoved(true).clearConverted().build());
        if (field.getRemoved() && !field.getConverted()) return;
        var moved = field.getRemoved() ? null : named(now, field);
        if (moved != null)
            report(
                    now,
                    moved,
                    name(moved, now) + " has changed its number from " + field.getNumber() + " to " + moved.getNumber(),
                    "give it the number " + field.getNumber() + " again, or a new name if it is another field",
                    Kind.RENUMBERED,
                    search(before, field));
        else if (field.getKind().isEmpty() || isEvent(before))
            report(
                    now,
                    field,
                    (isEvent(before) ? "the event " : "the value ") + field.getNames(0) + " = " + field.getNumber()
                            + " is missing in " + now.getName(),
                    isEvent(before)
                            ? "keep it with its method, because stored events are replayed"
                            : "keep it, because stored " + data + " have it",
                    Kind.LACKING,
                    search(before, field));
        else if (data == StoredData.STATES)
            report(
                    now,
                    field,
                    field.getNames(0) + " = " + field.getNumber() + " is missing in " + now.getName()
                            + ", but a checkpoint may be all that is left of an entity",
                    "keep it, or reserve its number and convert its values with option (parvi.v1.former_state)",
                    Kind.DROPPED,
                    search(before, field));
    }

    private void reportOtherName(SchemaType before, SchemaField field, SchemaType now, SchemaField other) {
        var original = named(before, other);
        var what = name(other, now) + " has the number " + other.getNumber() + ", which "
                + (field.getRemoved() ? "belonged" : "belongs") + " to " + field.getNames(0) + " in stored " + data;
        var moved = named(now, field);
        var instead = original != null
                ? "give it the number " + original.getNumber() + " again"
                : moved != null
                        ? "give " + moved.getNames(0) + " the number " + field.getNumber() + " again"
                        : "use a new number or, if it was only renamed, "
                                + (field.getKind().isEmpty()
                                        ? "keep the earlier name beside it with option allow_alias = true;"
                                        : "write [(parvi.v1.former_field) = \"" + field.getNames(0) + "\"]");
        var kind = original != null || moved != null ? Kind.RENUMBERED : Kind.MISREAD;
        report(now, other, what, instead, kind, search(before, field));
    }

    private void compare(SchemaType before, SchemaField field, SchemaType now, SchemaField same) {
        merge(now, field);
        var isReadable = isReadable(field, same);
        if (!isReadable)
            report(
                    now,
                    same,
                    name(same, now) + " was " + describe(field) + " and is now " + describe(same),
                    data == StoredData.STATES
                            ? "give the new type a new number, and convert the values with option (parvi.v1.former_state)"
                            : "keep it, and add a field with a new number",
                    isReadable(same, field) ? Kind.LACKING : Kind.MISREAD,
                    EventSearch.hasImplicitValue(field) ? search(before, any -> true) : search(before, field));
        else if (!field.getDefaultValue().equals(same.getDefaultValue()))
            report(
                    now,
                    same,
                    "the default of " + name(same, now) + " was \"" + field.getDefaultValue() + "\" and is now \""
                            + same.getDefaultValue() + "\"",
                    "restore it",
                    Kind.MISREAD,
                    search(before, message -> !message.hasField(field.getNumber())));
        else if (EventSearch.hasImplicitValue(field)
                && EventSearch.implicit(field, storedTypes) != EventSearch.implicit(same, declaredTypes))
            report(
                    now,
                    same,
                    "the default of " + name(same, now) + " is now another value of its enum",
                    "make the value " + EventSearch.implicit(field, storedTypes) + " the first one again",
                    Kind.MISREAD,
                    search(before, message -> !message.hasField(field.getNumber())));
        if (isReadable && !field.getType().isEmpty() && !same.getType().isEmpty()) {
            var inner = storedTypes.get(field.getType());
            var innerNow = type(same.getType());
            if (inner != null) compare(inner, innerNow);
        }
    }

    /** A oneof keeps only the last of its fields, so fields that could be set together must not be in the same one. */
    private void compareOneofs(SchemaType before, SchemaType now) {
        var members = new LinkedHashMap<String, SchemaField>();
        for (var field : now.getFieldsList()) {
            var earlier = before.getFieldsList().stream()
                    .filter(other -> other.getNumber() == field.getNumber())
                    .findFirst();
            if (field.getOneof().isEmpty() || earlier.isEmpty()) continue;
            var first = members.putIfAbsent(field.getOneof(), earlier.get());
            if (first == null
                    || !first.getOneof().isEmpty()
                            && first.getOneof().equals(earlier.get().getOneof())) continue;
            report(
                    now,
                    field,
                    name(field, now) + " is now in the same oneof as " + first.getNames(0) + ", but stored " + data
                            + " may have both",
                    "leave it outside of the oneof",
                    Kind.LACKING,
                    search(
                            before,
                            message -> message.hasField(field.getNumber()) && message.hasField(first.getNumber())));
        }
    }

    private static boolean isReadable(SchemaField before, SchemaField now) {
        var isSameKind = before.getKind().equals(now.getKind())
                || WIDER.getOrDefault(before.getKind(), Set.of()).contains(now.getKind());
        return isSameKind
                && (before.getRepeated() == now.getRepeated()
                        || now.getRepeated() && NOT_PACKED.contains(before.getKind()));
    }

    private static boolean isRequired(SchemaType type, int number) {
        return type.getFieldsList().stream().anyMatch(field -> field.getNumber() == number && field.getRequired());
    }

    /** Returns the field that has one of the names of another one, or null. */
    private static @Nullable SchemaField named(SchemaType type, SchemaField other) {
        return type.getFieldsList().stream()
                .filter(field ->
                        !field.getRemoved() && !Collections.disjoint(field.getNamesList(), other.getNamesList()))
                .findFirst()
                .orElse(null);
    }

    private boolean isEvent(SchemaType before) {
        return data == StoredData.EVENTS && before.equals(stored.getTypes(0));
    }

    private static String name(SchemaField field, SchemaType type) {
        return field.getNames(0) + " of " + type.getName();
    }

    private static String describe(SchemaField field) {
        return (field.getRepeated() ? "repeated " : "")
                + (field.getType().isEmpty() ? field.getKind() : field.getKind() + " " + field.getType());
    }

    private SchemaType type(String name) {
        return Objects.requireNonNull(declaredTypes.get(name));
    }

    /** Keeps a number that the declaration does not have, and earlier names of one that it has. */
    private void merge(SchemaType now, SchemaField field) {
        var type = merged.get(now.getName());
        if (type == null) return;
        for (var known : type.getFieldsBuilderList()) {
            if (known.getNumber() != field.getNumber()) continue;
            for (var name : field.getNamesList()) if (!known.getNamesList().contains(name)) known.addNames(name);
            return;
        }
        type.addFields(field);
    }

    private Predicate<ByteString> search(SchemaType type, SchemaField field) {
        var number = field.getNumber();
        return field.getKind().isEmpty()
                ? new EventSearch(storedTypes, root.getType(), type.getName(), any -> false, value -> value == number)
                : search(type, message -> message.hasField(number));
    }

    private Predicate<ByteString> search(SchemaType type, Predicate<UnknownFieldSet> wanted) {
        return new EventSearch(storedTypes, root.getType(), type.getName(), wanted, value -> false);
    }

    private void report(
            SchemaType now, SchemaField field, String what, String instead, Kind kind, Predicate<ByteString> concerns) {
        var rpc = root.getNames(0);
        changes.add(new SchemaChange(
                now.getFile(),
                now.getName(),
                field.getNumber(),
                rpc,
                what,
                instead,
                kind,
                (name, message) -> (rpc.isEmpty() || rpc.equals(name)) && concerns.test(message)));
    }
}
