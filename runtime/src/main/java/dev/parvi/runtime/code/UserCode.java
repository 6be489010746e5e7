package dev.parvi.runtime.code;

import dev.parvi.core.fingerprint.Fingerprint;
import dev.parvi.core.logs.DataKind;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.application.ApplicationBeans;
import dev.parvi.process.DurableProcess;
import dev.parvi.runtime.config.LayeredSettings;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.StartFailure;
import dev.parvi.runtime.config.StartLog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The instances of the user's classes in one node: entities, consumers, and the handlers of connectors. Closing it closes those that it has
 * created, and not those that it was given. All factories throw {@link StartFailure}, and leave nothing open then.
 */
public final class UserCode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UserCode.class);

    private final LayeredSettings layers;
    private final Instances instances;
    private final Map<String, Entity<?, ?>> entities = new TreeMap<>();
    private final Map<String, EventConsumer<?>> consumers = new TreeMap<>();
    private final Map<String, Object> handlers = new HashMap<>();
    private final Map<String, EventConsumer<?>> created = new HashMap<>();
    private final List<Instances> later = new ArrayList<>();
    private @Nullable ApplicationBeans application;

    private UserCode(LayeredSettings layers) {
        this.layers = layers;
        this.instances = new Instances(layers);
    }

    /**
     * Returns exactly these entities and consumers.
     *
     * @param handlers by name. Those that only the settings name are created
     */
    public static UserCode of(
            LayeredSettings layers,
            List<Entity<?, ?>> entities,
            List<EventConsumer<?>> consumers,
            Map<String, Object> handlers) {
        if (entities.isEmpty() && consumers.stream().noneMatch(DurableProcess.class::isInstance))
            throw StartFailure.usage("A node needs at least one entity.");
        return filled(layers, code -> {
            entities.forEach(code::add);
            code.addEntitiesOf(consumers);
            consumers.forEach(code::add);
            code.requireFunctions();
            code.addHandlers(handlers);
            code.refuseSettingsInReplay();
            code.instances.requireUsable();
            code.instances.warnings().forEach(LOG::warn);
            entities.forEach(UserCode::warnOfFieldsInReplay);
        });
    }

    /** Creates the classes that the jars of this class loader list, for a node. */
    public static UserCode load(LayeredSettings layers, ClassLoader loader) {
        return load(layers, ListedClasses.of(EntityCatalog.forNode(loader)), List.of());
    }

    /**
     * Creates the listed classes for a node.
     *
     * @param given instances that are used instead. Each replaces the class that it extends, the entity of its type, or the consumer of its name
     */
    public static UserCode load(LayeredSettings layers, ListedClasses listed, List<Object> given) {
        return filled(layers, code -> {
            var log = StartLog.begin("the node creates its entities and consumers");
            try {
                code.addAll(listed, given);
            } finally {
                log.close();
            }
            // A misspelt key is the likely reason for a missing one.
            code.instances.warnings().forEach(LOG::warn);
            code.instances.requireUsable();
        });
    }

    /**
     * Creates the entities for a command that runs none of their commands, and no consumer. Entities get placeholders for settings that are
     * missing.
     */
    public static UserCode forReading(LayeredSettings layers, ClassLoader loader) {
        return filled(layers, code -> {
            if (code.addBeans(loader, false)) return;
            code.addEntities(ListedClasses.of(loader), List.of());
            code.instances.requireCreated();
        });
    }

    /** Like {@link #forReading}, with the consumers. Those that take settings provide only their names and types. */
    public static UserCode withConsumerNames(LayeredSettings layers, ClassLoader loader) {
        return filled(layers, code -> {
            if (code.addBeans(loader, true)) return;
            var listed = ListedClasses.of(loader);
            code.addEntities(listed, List.of());
            code.addConsumers(listed, List.of(), false);
            code.instances.requireCreated();
        });
    }

    /**
     * Creates the classes as a node does, and returns the settings outside {@code parvi}, with secrets masked.
     *
     * @param onWarning receives what a node would log as warnings
     * @param onProblem receives each reason for which a node would not start
     */
    public static List<LayeredSettings.Setting> settings(
            LayeredSettings layers, ClassLoader loader, Consumer<String> onWarning, Consumer<String> onProblem) {
        try (var code = new UserCode(layers)) {
            try {
                var listed = ListedClasses.of(loader);
                if (!listed.entities().isEmpty()) code.addAll(listed, List.of());
            } catch (StartFailure failure) {
                onProblem.accept(failure.sentence());
            }
            code.instances.warnings().forEach(onWarning);
            code.instances.problems().forEach(problem -> onProblem.accept(NodeSettings.sentence(problem)));
            return code.instances.settings();
        }
    }

    private static UserCode filled(LayeredSettings layers, Consumer<UserCode> fill) {
        var code = new UserCode(layers);
        try {
            fill.accept(code);
            return code;
        } catch (RuntimeException | Error failure) {
            code.close();
            throw failure;
        }
    }

    /** Returns false unless the class loader is that of an application which creates its own instances. */
    private boolean addBeans(ClassLoader loader, boolean withConsumers) {
        return loader instanceof BootJar jar
                && jar.read(beans -> {
                    application = beans;
                    beans.entities().forEach(this::add);
                    if (entities.isEmpty())
                        throw StartFailure.usage("The application has no bean of an entity or a process.");
                    if (withConsumers) beans.consumers().forEach(this::add);
                });
    }

    private void addAll(ListedClasses listed, List<Object> given) {
        addEntities(listed, given);
        refuseSettingsInReplay();
        addConsumers(listed, given, runsConsumers());
        if (instances.problems().isEmpty()) requireFunctions();
        var named = new HashMap<String, Object>();
        for (var each : given)
            if (!(each instanceof Entity || each instanceof EventConsumer))
                named.put(each.getClass().getName(), each);
        addHandlers(named);
    }

    private void addEntitiesOf(List<?> given) {
        for (var each : given)
            if (each instanceof DurableProcess<?, ?> process)
                entities.putIfAbsent(process.type().name(), process.entity());
    }

    /** The generated entity of a process accepts Run, which nothing would continue. */
    private void requireFunctions() {
        for (var entity : entities.values())
            if (entity.type().isProcess()
                    && consumers.values().stream()
                            .noneMatch(each -> each instanceof DurableProcess && each.type() == entity.type()))
                throw StartFailure.usage(
                        "The process " + entity.type() + " has no function: write a class that extends "
                                + entity.type().service().getName() + "Process.");
    }

    private boolean runsConsumers() {
        return NodeSettings.runsConsumers(layers.effective());
    }

    private void addEntities(ListedClasses listed, List<Object> given) {
        for (var each : given) if (each instanceof Entity<?, ?> entity) add(entity);
        addEntitiesOf(given);
        var replaced = Set.copyOf(entities.keySet());
        if (listed.entities().isEmpty() && entities.isEmpty())
            throw StartFailure.usage(
                    "No entities were found on the class path or in parvi.node.entities: each needs its class"
                            + " named in META-INF/services/dev.parvi.entity.Entity.");
        for (var type : listed.entities()) {
            if (!replaced.isEmpty() && replaced.contains(typeName(type))) continue;
            instances.create(type).ifPresent(created -> add((Entity<?, ?>) created));
        }
    }

    private static String typeName(Class<?> entity) {
        return ((Entity<?, ?>) Instances.withoutConstructor(entity)).type().name();
    }

    /** Returns why the states of the entity would depend on its settings, if they would. */
    public static Optional<String> settingsInReplay(Entity<?, ?> entity) {
        if (!Instances.takesSettings(entity.getClass())) return Optional.empty();
        return fieldsInReplay(entity);
    }

    private static Optional<String> fieldsInReplay(Entity<?, ?> entity) {
        var fields = Fingerprint.fieldsOfEventMethods(entity);
        if (fields.isEmpty()) return Optional.empty();
        return Optional.of(
                "an event method of " + entity.getClass().getName() + " reads " + String.join(" and ", fields)
                        + ", so other settings could change the past: put the value into the event, or make it a static constant");
    }

    private void refuseSettingsInReplay() {
        for (var entity : entities.values()) settingsInReplay(entity).ifPresent(instances::refuse);
    }

    /** An application may pass anything to a constructor. That can be a setting, or code that never changes. */
    private static void warnOfFieldsInReplay(Entity<?, ?> entity) {
        var constructors = Stream.of(entity.getClass().getDeclaredConstructors());
        if (constructors.anyMatch(each -> each.getParameterCount() > 0))
            fieldsInReplay(entity).ifPresent(problem -> LOG.warn("{}: {}", entity.type(), problem));
    }

    /** Adds the consumers, except those of other entity types. */
    private void addConsumers(ListedClasses listed, List<Object> given, boolean willRun) {
        for (var each : given) if (each instanceof EventConsumer<?> consumer) add(consumer);
        var replaced = Set.copyOf(consumers.keySet());
        for (var type : listed.consumers())
            if (given.stream().noneMatch(type::isInstance))
                consumer(type, replaced, willRun).ifPresent(this::add);
    }

    private Optional<EventConsumer<?>> consumer(Class<?> type, Set<String> replaced, boolean willRun) {
        Predicate<EventConsumer<?>> isWanted = each -> hasEntity(each) && !replaced.contains(each.name());
        Function<Object, EventConsumer<?>> cast = instance -> (EventConsumer<?>) instance;
        if (!Instances.takesSettings(type))
            return instances.create(type).map(cast).filter(isWanted);
        var declared = cast.apply(Instances.withoutConstructor(type));
        var name = declaredName(declared);
        if (!isWanted.test(declared)) return Optional.empty();
        if (!willRun) return Optional.of(declared);
        var created = instances.create(type).map(cast);
        if (created.isPresent() && !created.get().name().equals(name)) throw unsteadyName(type);
        return created;
    }

    private static String declaredName(EventConsumer<?> declared) {
        try {
            Objects.requireNonNull(declared.type());
            return Objects.requireNonNull(declared.name());
        } catch (NullPointerException readsAField) {
            throw unsteadyName(declared.getClass());
        }
    }

    private static StartFailure unsteadyName(Class<?> consumer) {
        return StartFailure.usage("name() and type() of " + consumer.getName() + " must not read fields:"
                + " the store keeps the position of a consumer under its name, whatever the settings are.");
    }

    private boolean hasEntity(EventConsumer<?> consumer) {
        var entity = entities.get(consumer.type().name());
        return entity != null && entity.type().equals(consumer.type());
    }

    private void addHandlers(Map<String, Object> given) {
        var unnamed = new TreeMap<>(given);
        for (var wanted : Connectors.handlers(layers.effective())) {
            var instance = given.entrySet().stream()
                    .filter(each -> each.getKey().equals(wanted.name()) || isA(each.getValue(), wanted.name()))
                    .min((one, other) -> Boolean.compare(
                            other.getKey().equals(wanted.name()), one.getKey().equals(wanted.name())));
            instance.ifPresent(each -> unnamed.remove(each.getKey()));
            var type =
                    instance.<Class<?>>map(each -> each.getValue().getClass()).orElseGet(() -> handlerClass(wanted));
            if (!wanted.type().isAssignableFrom(type))
                throw StartFailure.usage(wanted.key() + ": " + wanted.name() + " must be a "
                        + wanted.type().getSimpleName() + ".");
            if (instance.isPresent()) handlers.put(wanted.name(), instance.get().getValue());
            else if (runsConsumers() && !handlers.containsKey(wanted.name()))
                instances.create(type).ifPresent(created -> handlers.put(wanted.name(), created));
        }
        if (!unnamed.isEmpty())
            throw StartFailure.usage("No topic in parvi.kafka.in has the handler " + unnamed.firstKey()
                    + ", so it would never be called.");
    }

    private static boolean isA(Object instance, String className) {
        for (Class<?> type = instance.getClass(); type != null; type = type.getSuperclass())
            if (type.getName().equals(className)) return true;
        return false;
    }

    private Class<?> handlerClass(Connector.Handler wanted) {
        for (var loader : loaders().toList()) {
            try {
                return Class.forName(wanted.name(), false, loader);
            } catch (ClassNotFoundException elsewhere) {
                continue;
            } catch (LinkageError failure) {
                throw StartFailure.usage(
                        NodeSettings.sentence(wanted.key() + ": " + wanted.name() + " cannot be loaded: " + failure));
            }
        }
        // Without any entity there is no class loader, and the reason is another one.
        if (entities.isEmpty()) instances.requireUsable();
        throw StartFailure.usage(wanted.key() + ": there is no class " + wanted.name() + ".");
    }

    private Stream<ClassLoader> loaders() {
        return entities.values().stream()
                .map(entity -> entity.getClass().getClassLoader())
                .distinct();
    }

    private void add(Entity<?, ?> entity) {
        var name = entity.type().name();
        var other = entities.put(name, entity);
        if (other != null) throw twice("entities", name, other, entity);
    }

    private void add(EventConsumer<?> consumer) {
        var name = consumer.name();
        if (name.isEmpty())
            throw StartFailure.usage(
                    "The consumer " + consumer.getClass().getName() + " has no name: override name().");
        if (DataKind.isReserved(name))
            throw StartFailure.usage(
                    "The name of the consumer \"" + name + "\" starts with a dot, which is reserved for Parvi.");
        if (!hasEntity(consumer))
            throw StartFailure.usage("The consumer " + consumer.getClass().getName() + " needs the entity type \""
                    + consumer.type().name() + "\", which this node does not have.");
        var other = consumers.put(name, consumer);
        if (other != null) throw twice("consumers", name, other, consumer);
    }

    private static StartFailure twice(String kind, String name, Object one, Object other) {
        return StartFailure.usage("Two " + kind + " are called \"" + name + "\": "
                + one.getClass().getName() + " and " + other.getClass().getName() + ".");
    }

    /** Returns the entities in the order of their types' names. There is at least one. */
    public List<Entity<?, ?>> entities() {
        return new ArrayList<>(entities.values());
    }

    public List<EventConsumer<?>> consumers() {
        return new ArrayList<>(consumers.values());
    }

    /** Returns an instance of one of the consumers whose code can run. Throws {@link StartFailure} if its settings are missing. */
    public synchronized EventConsumer<?> created(EventConsumer<?> consumer) {
        if (!Instances.takesSettings(consumer.getClass())) return consumer;
        return created.computeIfAbsent(consumer.name(), first -> {
            var own = new Instances(layers);
            later.add(own);
            var instance = own.create(consumer.getClass());
            own.requireUsable();
            return instance.orElseThrow();
        });
    }

    /** Returns the handlers by the names that the settings use. A node that runs no consumers does not create any. */
    Map<String, Object> handlers() {
        return Map.copyOf(handlers);
    }

    @Override
    public void close() {
        if (application != null) application.close();
        later.forEach(Instances::close);
        instances.close();
    }
}
