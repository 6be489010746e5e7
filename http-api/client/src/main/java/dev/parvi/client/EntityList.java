package dev.parvi.client;

import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * A list of entities of a type, by indexed fields of their states. Immutable; each method that adds something returns a new list.
 *
 * <p>Only the node checks names and values: {@link Query#send} throws a {@link RejectedException} if they are invalid.
 *
 * @param <R> the replies that the entities have, see {@link #with}
 */
public final class EntityList<R extends Message> {
    private final ParviClient parvi;
    private final String path;
    private final List<String> parameters;
    private final R prototype;
    private final List<Message> packed;

    EntityList(ParviClient parvi, String path, List<String> parameters, R prototype) {
        this(parvi, path, parameters, prototype, List.of());
    }

    private EntityList(ParviClient parvi, String path, List<String> parameters, R prototype, List<Message> packed) {
        this.packed = packed;
        this.parvi = parvi;
        this.path = path;
        this.parameters = parameters;
        this.prototype = prototype;
    }

    /**
     * Adds a condition.
     *
     * @param condition the name of a field, such as {@code seller}, or of a range, such as {@code endsAt.before}: {@code from}, {@code
     *     after}, {@code to}, {@code before} or {@code startsWith}
     * @param values texts, numbers, booleans, enum constants or {@link java.time.Instant}s. The field has one of them; a range has one
     * @throws IllegalArgumentException if there is no value
     */
    public EntityList<R> where(String condition, Object... values) {
        if (values.length == 0) throw new IllegalArgumentException("values: must not be empty");
        var more = new ArrayList<>(parameters);
        for (var value : values) more.add(parameter(condition, value.toString()));
        return new EntityList<>(parvi, path, more, prototype, packed);
    }

    /** Names the messages that an {@code Any} in a reply may contain. The generated client of a process names its result and its status. */
    public EntityList<R> packing(Message... prototypes) {
        return new EntityList<>(parvi, path, parameters, prototype, List.of(prototypes));
    }

    /** Sets the order: the name of a field, such as {@code endsAt}, or {@code -endsAt} to begin with the greatest value. */
    public EntityList<R> orderBy(String field) {
        return and(parameter("orderBy", field), prototype);
    }

    /** Sets the maximum number of entities of a page. The default is 100. */
    public EntityList<R> limit(int entitiesMax) {
        return and(parameter("limit", Integer.toString(entitiesMax)), prototype);
    }

    /**
     * Adds the reply of a query to each entity.
     *
     * @param query the rpc's name in kebab-case, as in URLs. Its request must have no required fields
     */
    public <Q extends Message> EntityList<Q> with(String query, Q replyPrototype) {
        return and(parameter("with", query), replyPrototype);
    }

    /** Creates a query for the first page. */
    public Query<Page<R>> page() {
        return query(parameters);
    }

    /**
     * Creates a query for a page.
     *
     * @param cursor {@link Page#next} of the previous page
     */
    public Query<Page<R>> page(String cursor) {
        return query(and(parameter("cursor", cursor), prototype).parameters);
    }

    /** Returns all entities, each once, also if it moves in the index meanwhile. Sends a request for each page when it is needed, and throws the exceptions of {@link Query#send}. */
    public Stream<ListedEntity<R>> stream() {
        var seen = ConcurrentHashMap.<String>newKeySet();
        return Stream.iterate(
                        page().send().value(),
                        Objects::nonNull,
                        page -> page.next().isEmpty()
                                ? null
                                : page(page.next()).send().value())
                .flatMap(page -> page.entities().stream())
                .filter(entity -> seen.add(entity.id()));
    }

    private Query<Page<R>> query(List<String> all) {
        return new Query<>(parvi.get(all.isEmpty() ? path : path + "?" + String.join("&", all), this::read, null));
    }

    private Page<R> read(AttemptResponse answer) {
        var page = NodeJson.object(answer.body());
        var parser = NodeJson.parserOf(prototype, packed.toArray(Message[]::new));
        var entities = new ArrayList<ListedEntity<R>>();
        for (var entity : NodeJson.array(page, "entities"))
            entities.add(ListedEntity.of(entity.getAsJsonObject(), prototype, parser));
        return new Page<>(entities, NodeJson.text(page, "next"));
    }

    private <Q extends Message> EntityList<Q> and(String parameter, Q replyPrototype) {
        var more = new ArrayList<>(parameters);
        more.add(parameter);
        return new EntityList<>(parvi, path, more, replyPrototype, packed);
    }

    private static String parameter(String name, String value) {
        return ParviClient.encoded(name) + "=" + ParviClient.encoded(value);
    }

    @Override
    public String toString() {
        return page().toString();
    }

    /**
     * A page of a list.
     *
     * @param next the cursor of the next page; empty after the last one
     */
    public record Page<R extends Message>(List<ListedEntity<R>> entities, String next) {
        public Page {
            entities = List.copyOf(entities);
        }
    }
}
