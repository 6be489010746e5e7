package dev.parvi.entity;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Empty;
import com.google.protobuf.Int32Value;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import com.google.protobuf.TypeRegistry;
import dev.parvi.protobuf.Expiry;
import dev.parvi.protobuf.IdleEntity;
import dev.parvi.protobuf.InnerAnswer;
import dev.parvi.protobuf.InnerQuery;
import dev.parvi.protobuf.NextAlarm;
import dev.parvi.protobuf.OptionsProto;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessInterest;
import dev.parvi.protobuf.ProcessJoined;
import dev.parvi.protobuf.ProcessProgress;
import dev.parvi.protobuf.ProcessReport;
import dev.parvi.protobuf.ProcessReported;
import dev.parvi.protobuf.ProcessTurn;
import dev.parvi.protobuf.ProcessWrite;
import dev.parvi.protobuf.schema.AlarmField;
import dev.parvi.protobuf.schema.FormerState;
import dev.parvi.protobuf.schema.ListIndex;
import dev.parvi.protobuf.schema.ProcessService;
import dev.parvi.protobuf.schema.Retention;
import dev.parvi.protobuf.schema.StoredNames;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The definition of an entity type in a {@code .proto} file: its name, messages and methods. Generated classes create it.
 *
 * @param <S> the state message
 * @param <E> the event message, with one {@code oneof} of all events
 */
public final class EntityType<S extends Message, E extends Message> {
    /** The name of the method that deletes an entity; no rpc can have this name. */
    public static final String DELETION = ".Delete";

    /** The name of the method that runs an alarm; no rpc can have this name. */
    public static final String ALARM = ".Alarm";

    static final Method ALARM_METHOD =
            new Method(-18, ALARM, "", false, Empty.getDefaultInstance(), NextAlarm.getDefaultInstance());
    private static final Method DELETION_METHOD =
            new Method(-1, DELETION, "", false, Empty.getDefaultInstance(), Empty.getDefaultInstance());

    private static final Method CHECKPOINT_METHOD =
            new Method(-2, ".Checkpoint", "", false, IdleEntity.getDefaultInstance(), Empty.getDefaultInstance());
    private static final Method EXPIRY_METHOD =
            new Method(-3, ".Expire", "", false, Expiry.getDefaultInstance(), Empty.getDefaultInstance());

    private static final Method READ_METHOD =
            new Method(-4, ".Read", "", true, InnerQuery.getDefaultInstance(), InnerAnswer.getDefaultInstance());

    /** Only Parvi sends these. */
    private static final Map<String, Method> PROCESS_METHODS = Stream.of(
                    new Method(-5, ".Advance", "", false, ProcessTurn.getDefaultInstance(), Empty.getDefaultInstance()),
                    new Method(-6, ".Wake", "", false, ProcessTurn.getDefaultInstance(), Empty.getDefaultInstance()),
                    new Method(
                            -7,
                            ".Join",
                            "",
                            false,
                            ProcessJoined.getDefaultInstance(),
                            ProcessCall.getDefaultInstance()),
                    new Method(-8, ".Notify", "", false, ProcessCall.getDefaultInstance(), Empty.getDefaultInstance()),
                    new Method(
                            -9, ".Report", "", false, ProcessReported.getDefaultInstance(), Empty.getDefaultInstance()),
                    new Method(
                            -10,
                            ".Inquire",
                            "",
                            false,
                            StringValue.getDefaultInstance(),
                            ProcessInterest.getDefaultInstance()),
                    new Method(-11, ".Resume", "", false, ProcessTurn.getDefaultInstance(), Empty.getDefaultInstance()),
                    new Method(-12, ".Forget", "", false, Empty.getDefaultInstance(), Empty.getDefaultInstance()),
                    new Method(
                            -13, ".Record", "", false, ProcessWrite.getDefaultInstance(), Empty.getDefaultInstance()),
                    new Method(
                            -14,
                            ".Progress",
                            "",
                            true,
                            Empty.getDefaultInstance(),
                            ProcessProgress.getDefaultInstance()),
                    new Method(
                            -17, ".Attempt", "", false, ProcessReport.getDefaultInstance(), Empty.getDefaultInstance()),
                    new Method(-19, ".Settle", "", false, Int32Value.getDefaultInstance(), Empty.getDefaultInstance()),
                    new Method(-15, ".Retry", "", false, Empty.getDefaultInstance(), Empty.getDefaultInstance()),
                    new Method(
                            -16, ".Abandon", "", false, StringValue.getDefaultInstance(), Empty.getDefaultInstance()))
            .collect(Collectors.toUnmodifiableMap(Method::name, method -> method));

    private final String name;
    private final ServiceDescriptor service;
    private final boolean isProcess;
    private final Retention retention;
    private final S initialState;
    private final E event;
    private final List<String> stateNames;
    private final Set<String> lostFields;
    private final List<String> eventNames;
    private final List<ListIndex> indexes;
    private final Map<String, Method> methods;
    private final Map<String, String> comments;
    private final JsonCheck jsonCheck;
    private final @Nullable AlarmField alarm;
    private final Set<String> notes;
    private final Set<String> onlyIfAwaited;

    private EntityType(
            String name,
            ServiceDescriptor service,
            S initialState,
            E event,
            Map<String, Method> methods,
            Map<String, String> comments) {
        this.name = name;
        this.service = service;
        this.isProcess = ProcessService.isProcess(service);
        this.retention = Retention.of(service);
        this.initialState = initialState;
        this.event = event;
        this.stateNames = StoredNames.of(initialState.getDescriptorForType());
        this.lostFields = FormerState.of(initialState.getDescriptorForType())
                .map(FormerState::paths)
                .orElse(Set.of());
        this.eventNames = StoredNames.of(event.getDescriptorForType());
        this.indexes = ListIndex.of(ListIndex.Root.of(service, initialState.getDescriptorForType()));
        this.methods = methods;
        this.comments = comments;
        this.alarm = AlarmField.of(service, initialState.getDescriptorForType()).orElse(null);
        this.onlyIfAwaited = service.getMethods().stream()
                .filter(rpc -> rpc.getOptions().getExtension(OptionsProto.onlyIfAwaited))
                .map(MethodDescriptor::getName)
                .collect(Collectors.toUnmodifiableSet());
        this.notes = service.getMethods().stream()
                .filter(rpc -> rpc.getOptions().getExtension(OptionsProto.note))
                .map(MethodDescriptor::getName)
                .collect(Collectors.toUnmodifiableSet());
        this.jsonCheck =
                JsonCheck.ofCommands(TypeRegistry.newBuilder().add(packable()).build());
    }

    /**
     * Creates a type.
     *
     * @param name the name in paths and in the store, in kebab-case
     * @param initialState the state of an entity without events
     * @param event any instance of the event message
     * @param methods the rpcs, in the order of the {@code .proto} file
     */
    public static <S extends Message, E extends Message> EntityType<S, E> of(
            String name, ServiceDescriptor service, S initialState, E event, List<Method> methods) {
        var byName = new LinkedHashMap<String, Method>();
        methods.forEach(method -> byName.put(method.name(), method));
        return new EntityType<>(name, ProcessService.completed(service), initialState, event, byName, Map.of());
    }

    /**
     * Returns the type with the comments of the {@code .proto} file, which are not part of its descriptors.
     *
     * @param lines one line for each commented element: its full name, a space, the comment
     */
    public EntityType<S, E> withComments(List<String> lines) {
        var byName = new HashMap<String, String>();
        for (var line : lines) {
            var space = line.indexOf(' ');
            byName.put(line.substring(0, space), line.substring(space + 1));
        }
        return new EntityType<>(name, service, initialState, event, methods, Map.copyOf(byName));
    }

    public String name() {
        return name;
    }

    public ServiceDescriptor service() {
        return service;
    }

    /** Returns whether the entities of this type are processes. */
    public boolean isProcess() {
        return isProcess;
    }

    /** Returns whether this is the rpc {@code Run} of a process. */
    public boolean isRun(Method method) {
        return isProcess && method.name().equals(ProcessService.RUN);
    }

    /** Returns whether the rpc may change the memory of its entity. */
    public boolean isNote(Method method) {
        return notes.contains(method.name());
    }

    /** Returns whether the method is a signal that its process does not keep for later. */
    boolean isOnlyIfAwaited(Method method) {
        return onlyIfAwaited.contains(method.name());
    }

    /**
     * Returns whether any rpc may change the memory of its entity.
     *
     * @hidden
     */
    public boolean hasNotes() {
        return !notes.isEmpty();
    }

    /**
     * Returns the field that the option {@code alarm} names.
     *
     * @hidden
     */
    public Optional<AlarmField> alarm() {
        return Optional.ofNullable(alarm);
    }

    /** Returns the messages that an {@code Any} may contain, together with all others of their files and imports. */
    public List<Descriptor> packable() {
        return isProcess
                ? Stream.concat(
                                service.getMethods().stream()
                                        .flatMap(rpc -> Stream.of(rpc.getInputType(), rpc.getOutputType())),
                                ProcessService.statusOf(service).stream())
                        .toList()
                : service.getFile().getMessageTypes();
    }

    public S initialState() {
        return initialState;
    }

    /** Returns an instance of the event message, as a prototype. */
    public E event() {
        return event;
    }

    /** Returns the fields that the entity converts, as checkpoints name them. */
    Set<String> lostFields() {
        return lostFields;
    }

    /** Returns the names of the state message in stored snapshots: that of new ones, then others that can be read. */
    List<String> stateNames() {
        return stateNames;
    }

    /** Returns the names of the event message in stored events: that of new ones, then others that can be read. */
    public List<String> eventNames() {
        return eventNames;
    }

    /**
     * Returns the indexes by which entities can be listed.
     *
     * @hidden
     */
    public List<ListIndex> indexes() {
        return indexes;
    }

    public List<Method> methods() {
        return List.copyOf(methods.values());
    }

    /** Returns the method with this rpc name, or null. Also finds the {@link #deletion}. */
    public @Nullable Method method(String rpcName) {
        if (rpcName.equals(READ_METHOD.name())) return READ_METHOD;
        if (isProcess && PROCESS_METHODS.containsKey(rpcName)) return PROCESS_METHODS.get(rpcName);
        if (rpcName.equals(ALARM)) return alarm != null ? ALARM_METHOD : null;
        if (rpcName.equals(CHECKPOINT_METHOD.name())) return retention.keep() == null ? null : CHECKPOINT_METHOD;
        if (rpcName.equals(EXPIRY_METHOD.name())) return retention.expireAfter() == null ? null : EXPIRY_METHOD;
        return rpcName.equals(DELETION) ? deletion().orElse(null) : methods.get(rpcName);
    }

    /**
     * Returns the command that deletes an entity permanently, if the {@code .proto} file contains {@code deletable: true}. It is not part
     * of {@link #methods}, has an empty request and reply, and does not call the entity's code.
     */
    public Optional<Method> deletion() {
        var isDeletable = service.getOptions().getExtension(OptionsProto.entity).getDeletable();
        return isDeletable ? Optional.of(DELETION_METHOD) : Optional.empty();
    }

    /**
     * Returns the options {@code keep} and {@code expire_after}.
     *
     * @hidden
     */
    public Retention retention() {
        return retention;
    }

    /** Returns the command that stores one of Parvi's own events, which is its request. */
    static Method methodOf(Message own) {
        return own instanceof Expiry ? EXPIRY_METHOD : CHECKPOINT_METHOD;
    }

    /** Returns the query of {@link InnerQueries}. */
    static Method read() {
        return READ_METHOD;
    }

    /** Returns the name of the id variable in custom paths; empty for the default. */
    public String idVariable() {
        return service.getOptions().getExtension(OptionsProto.entity).getIdVariable();
    }

    /** Returns the query that reads the whole entity: the one named {@code Get} or, if there is none, the only query. */
    public Optional<Method> defaultQuery() {
        var queries = methods.values().stream().filter(Method::isQuery).toList();
        return queries.stream()
                .filter(query -> query.path().equals("get") || queries.size() == 1)
                .findFirst();
    }

    /** Returns the check for requests, and for the events and replies of the entity's code. */
    JsonCheck jsonCheck() {
        return jsonCheck;
    }

    /**
     * Returns which value of the message has no JSON form, or an empty string.
     *
     * @hidden Not for applications.
     */
    public String jsonFaultOf(Message message) {
        var fault = jsonCheck().find(message);
        return fault == null ? "" : (fault.field() + " " + fault.reason()).strip();
    }

    /** Returns the comment of the service, method, message, field, enum or enum value with this full name, or an empty string. */
    public String comment(String fullName) {
        return comments.getOrDefault(fullName, "");
    }

    @Override
    public String toString() {
        return name;
    }

    /**
     * One rpc.
     *
     * @param index the position in the service, starting at 0; generated code uses it for dispatch
     * @param name the rpc's name as in the {@code .proto} file, such as {@code Withdraw}
     * @param path the rpc's name in paths, such as {@code withdraw}
     * @param isQuery true if the rpc is marked {@code NO_SIDE_EFFECTS}
     * @param request an instance of the request message, as a prototype
     * @param reply an instance of the reply message, as a prototype
     */
    public record Method(int index, String name, String path, boolean isQuery, Message request, Message reply) {
        /** Returns whether this command deletes the entity. */
        public boolean isDeletion() {
            return name.equals(DELETION);
        }
    }
}
