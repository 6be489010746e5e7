package dev.parvi.protobuf;

import com.google.api.AnnotationsProto;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodOptions;
import com.google.protobuf.DescriptorProtos.MethodOptions.IdempotencyLevel;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Empty;
import dev.parvi.protobuf.Mistake.Place;
import dev.parvi.protobuf.schema.AlarmField;
import dev.parvi.protobuf.schema.FormerState;
import dev.parvi.protobuf.schema.ListIndex;
import dev.parvi.protobuf.schema.ProcessService;
import dev.parvi.protobuf.schema.Retention;
import dev.parvi.transcoding.HttpRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the services with the entity option and collects all mistakes in them. */
final class EntityReader {
    /** Matches paths whose first word suggests a query. */
    private static final Pattern LIKE_A_QUERY =
            Pattern.compile("(get|list|find|query|read|describe|search|lookup)(-.*)?");

    private final ProtoFiles files;
    private final Set<Part> parts;
    private final Sources sources = new Sources();
    private final TreeSet<Mistake> mistakes = new TreeSet<>();
    private final TreeSet<Mistake> warnings = new TreeSet<>();
    private final Map<String, ServiceDescriptor> byTypeName = new HashMap<>();
    private final Map<String, ServiceDescriptor> byClass = new HashMap<>();

    EntityReader(ProtoFiles files, Set<Part> parts) {
        this.files = files;
        this.parts = parts;
    }

    /** Returns the entities to generate. The result is only valid if there are no mistakes. */
    List<EntityModel> read() {
        var entities = new ArrayList<EntityModel>();
        for (var service : files.entities()) {
            var typeName = typeName(service);
            checkUnique(service, typeName);
            if (!files.isToGenerate(service.getFile())) continue;
            checkNames(service, typeName);
            checkMethods(service);
            checkRetention(service);
            checkIdVariable(service);
            if (ProcessService.isProcess(service)) checkProcess(service);
            var options = service.getOptions().getExtension(OptionsProto.entity);
            var state = message(service, "state", options.getState());
            var event = message(service, "event", options.getEvent());
            var cases = event == null ? null : cases(event);
            if (state != null) checkIndexes(state);
            if (state != null) checkFormerState(state);
            if (state != null) checkAlarm(service, state);
            var memory = options.getMemory().isEmpty() ? null : message(service, "memory", options.getMemory());
            if (state != null && event != null && cases != null)
                entities.add(new EntityModel(service, typeName, state, event, cases, memory));
        }
        return entities;
    }

    /** Returns all mistakes, sorted by file and line. */
    List<Mistake> mistakes() {
        return List.copyOf(mistakes);
    }

    /** Returns the options that have no effect. */
    List<Mistake> warnings() {
        return List.copyOf(warnings);
    }

    private void checkIdVariable(ServiceDescriptor service) {
        var variable = service.getOptions().getExtension(OptionsProto.entity).getIdVariable();
        if (!variable.isEmpty() && service.getMethods().stream().noneMatch(HttpRules::isAnnotated))
            warnings.add(new Mistake(
                    optionOf(service),
                    "id_variable has no effect, because no rpc has the option google.api.http: a field " + variable
                            + " is neither filled nor compared with the id",
                    "add paths, or remove it and take the id from the context"));
    }

    private static String typeName(ServiceDescriptor service) {
        var written = service.getOptions().getExtension(OptionsProto.entity).getType();
        return written.isEmpty() ? Names.toKebabCase(service.getName()) : written;
    }

    private void checkUnique(ServiceDescriptor service, String typeName) {
        var namesake = byTypeName.putIfAbsent(typeName, service);
        if (isClash(service, namesake))
            refuse(
                    optionOf(service),
                    "the type name \"" + typeName + "\" is already used by " + namesake.getFullName() + " at "
                            + optionOf(namesake),
                    "write another one as {type: \"...\"}");
        var javaName = ProtocNames.packageOf(service.getFile()) + "." + service.getName();
        var twin = byClass.putIfAbsent(javaName, service);
        if (isClash(service, twin))
            refuse(
                    sources.of(service),
                    "its class " + classesOf(service).get(0) + " has the same name as that of " + twin.getFullName()
                            + " at " + sources.of(twin),
                    "rename the service or change java_package");
    }

    /** A conflict between two imported files is reported by their own build. */
    private boolean isClash(ServiceDescriptor service, @Nullable ServiceDescriptor earlier) {
        return earlier != null && (files.isToGenerate(service.getFile()) || files.isToGenerate(earlier.getFile()));
    }

    private void checkNames(ServiceDescriptor service, String typeName) {
        if (!Names.isKebabCase(typeName))
            refuse(
                    optionOf(service),
                    "the type name \"" + typeName + "\" is not in kebab-case",
                    "write lower-case words with hyphens, such as {type: \"" + Names.toKebabCase(service.getName())
                            + "\"}");
        if (ReservedPaths.TYPES.contains(typeName))
            refuse(
                    optionOf(service),
                    "the path /" + typeName + " is reserved",
                    "write another name as {type: \"...\"}");
        var file = service.getFile();
        if (!file.getOptions().hasJavaPackage())
            refuse(
                    sources.of(service),
                    "the file of an entity needs a Java package",
                    "write option java_package = \"com.example." + file.getPackage() + "\";");
        var classes = files.classesIn(ProtocNames.packageOf(file));
        for (var name : classesOf(service))
            if (classes.contains(name))
                refuse(
                        sources.of(service),
                        "the generated class " + name + " would replace the one that protoc writes",
                        "rename the message or the service");
    }

    private @Nullable Descriptor message(ServiceDescriptor service, String role, String name) {
        var protoPackage = service.getFile().getPackage();
        var example = service.getName() + (role.equals("state") ? "State" : "Event");
        var found = name.isEmpty() ? null : files.message(protoPackage, name);
        if (name.isEmpty())
            refuse(
                    optionOf(service),
                    service.getName() + " has no " + role + " message",
                    "write {" + role + ": \"" + example + "\"} and a message of that name");
        else if (found == null)
            refuse(
                    optionOf(service),
                    "the " + role + " \"" + name + "\" is neither a message of package " + protoPackage
                            + " nor a full name",
                    "write message " + name + " {} or correct the name; a message of another package needs its import");
        return found;
    }

    private void checkProcess(ServiceDescriptor service) {
        if (!service.getOptions()
                .getExtension(OptionsProto.entity)
                .getState()
                .equals(ProcessState.getDescriptor().getFullName()))
            refuse(
                    optionOf(service),
                    service.getName() + " has the options of an entity and of a process",
                    "remove one of them");
        if (service.findMethodByName(ProcessService.RUN) == null)
            refuse(
                    sources.of(service),
                    "the process " + service.getName() + " has no rpc Run",
                    "write rpc Run(Request) returns (Result);");
        try {
            ProcessService.statusOf(service).ifPresent(this::checkIndexes);
        } catch (IllegalArgumentException unknown) {
            refuse(optionOf(service), String.valueOf(unknown.getMessage()), "write that message, or correct the name");
        }
        for (var method : service.getMethods()) {
            var wanted = wantedOf(method);
            if (!wanted.isEmpty())
                refuse(sources.of(method), "rpc " + method.getName() + " does not fit a process", wanted);
        }
    }

    /** Returns what an rpc of a process must be like, or an empty string if it is. */
    private static String wantedOf(MethodDescriptor method) {
        var empty = Empty.getDescriptor().getFullName();
        var info = ProcessInfo.getDescriptor().getFullName();
        var request = method.getInputType().getFullName();
        var reply = method.getOutputType().getFullName();
        if (method.getName().equals(ProcessService.GET))
            return request.equals(empty) && reply.equals(info) && !HttpRules.isAnnotated(method)
                    ? ""
                    : "remove it, or write rpc Get(" + empty + ") returns (" + info + ") without a path of its own";
        if (EntityModel.isQuery(method)) return "remove NO_SIDE_EFFECTS: the only query of a process is Get";
        return switch (method.getName()) {
            case ProcessService.RUN -> "";
            case ProcessService.CANCEL ->
                request.equals(empty) && reply.equals(empty)
                        ? ""
                        : "remove it, or write rpc Cancel(" + empty + ") returns (" + empty + ")";
            case "Start" -> "rename it: the method start of clients sends Run without waiting";
            default -> reply.equals(empty) ? "" : "it is a signal, so it returns " + empty;
        };
    }

    private void checkRetention(ServiceDescriptor service) {
        try {
            Retention.of(service);
        } catch (IllegalArgumentException wrong) {
            refuse(
                    optionOf(service),
                    String.valueOf(wrong.getMessage()),
                    "write a number above 0 and one of the units s, m, h and d, such as \"24h\"");
        }
    }

    private void checkAlarm(ServiceDescriptor service, Descriptor state) {
        try {
            AlarmField.of(service, state);
        } catch (IllegalArgumentException wrong) {
            refuse(
                    optionOf(service),
                    String.valueOf(wrong.getMessage()),
                    "name a timestamp of " + state.getName() + ", as in {alarm: \"expires_at\"}");
        }
    }

    private void checkNote(MethodDescriptor method) {
        if (!EntityModel.isNote(method)) return;
        var service = method.getService();
        if (EntityModel.isQuery(method))
            refuse(
                    sources.of(method),
                    "rpc " + method.getName() + " is marked both as a note and as a query",
                    "remove one of the marks");
        else if (service.getOptions()
                .getExtension(OptionsProto.entity)
                .getMemory()
                .isEmpty())
            refuse(
                    sources.of(method),
                    "rpc " + method.getName() + " is a note, but " + service.getName() + " has no memory",
                    "remove the mark, or name a message as {memory: \"...\"} in the option (parvi.v1.entity)");
    }

    private void checkFormerState(Descriptor state) {
        try {
            FormerState.of(state);
        } catch (IllegalArgumentException wrong) {
            refuse(
                    sources.of(state, DescriptorProto.OPTIONS_FIELD_NUMBER, OptionsProto.formerState.getNumber()),
                    String.valueOf(wrong.getMessage()),
                    "name a message that has the lost fields under their reserved numbers, and the fields that lead to them");
        }
    }

    private void checkIndexes(Descriptor state) {
        try {
            ListIndex.of(state);
        } catch (IllegalArgumentException wrong) {
            refuse(
                    sources.of(state, DescriptorProto.OPTIONS_FIELD_NUMBER, OptionsProto.index.getNumber()),
                    String.valueOf(wrong.getMessage()),
                    "write fields of " + state.getName() + ", as in option (parvi.v1.index) = \"seller, ends_at\";");
        }
    }

    /** Returns the oneof that lists the events, or null after reporting the mistakes. */
    private @Nullable OneofDescriptor cases(Descriptor event) {
        var oneofs = event.getRealOneofs();
        if (oneofs.size() != 1) {
            refuse(
                    sources.of(event),
                    event.getName() + " has " + (oneofs.isEmpty() ? "no oneof" : oneofs.size() + " oneofs"),
                    "list all events in one: oneof event { Deposited deposited = 1; }");
            return null;
        }
        var methods = new HashMap<String, FieldDescriptor>();
        for (var field : event.getFields()) {
            if (field.getRealContainingOneof() == null)
                refuse(
                        sources.of(field),
                        "the field " + field.getName() + " is outside of the oneof of " + event.getName(),
                        "move it into the messages of the events that need it");
            else if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE)
                refuse(
                        sources.of(field),
                        "the event " + field.getName() + " is not a message",
                        "define a message with this value as its first field");
            var twin = methods.putIfAbsent(EntityModel.methodOf(field), field);
            if (twin != null)
                refuse(
                        sources.of(field),
                        "the events " + twin.getName() + " and " + field.getName() + " have the same Java method, "
                                + EntityModel.methodOf(field),
                        "rename one of them");
        }
        return oneofs.get(0);
    }

    private void checkMethods(ServiceDescriptor service) {
        var byPath = new HashMap<String, MethodDescriptor>();
        for (var method : service.getMethods()) {
            checkMark(method);
            checkCacheControl(method);
            checkPaths(method);
            checkStart(method);
            checkAwaited(method);
            checkNote(method);
            if (method.isClientStreaming() || method.isServerStreaming())
                refuse(
                        sources.of(method),
                        "rpc " + method.getName() + " uses streams, which entities do not support",
                        "remove the keyword stream");
            var path = Names.toKebabCase(method.getName());
            if (ReservedPaths.METHODS.contains(path))
                refuse(
                        sources.of(method),
                        "the path /" + typeName(service) + "/{id}/" + path + " is reserved",
                        "rename rpc " + method.getName());
            var twin = byPath.putIfAbsent(path, method);
            if (twin != null)
                refuse(
                        sources.of(method),
                        "rpc " + twin.getName() + " and rpc " + method.getName() + " have the same path, " + path,
                        "rename one of them");
        }
    }

    private void checkStart(MethodDescriptor method) {
        if (method.getOptions().hasExtension(OptionsProto.startsWith)
                && ProcessService.startFieldOf(method).isEmpty())
            refuse(
                    sources.of(method),
                    "the option starts_with does not fit rpc " + method.getName(),
                    "give it to a signal of a process, and name a field of "
                            + method.getInputType().getName() + " whose message is the request of Run");
    }

    private void checkAwaited(MethodDescriptor method) {
        if (!method.getOptions().getExtension(OptionsProto.onlyIfAwaited)) return;
        if (!ProcessService.isProcess(method.getService()) || !ProcessService.isSignal(method.getName()))
            refuse(
                    sources.of(method),
                    "the option only_if_awaited does not fit rpc " + method.getName(),
                    "give it to a signal of a process");
        else if (method.getOptions().hasExtension(OptionsProto.startsWith))
            refuse(
                    sources.of(method),
                    "rpc " + method.getName()
                            + " has both starts_with and only_if_awaited, but a process that has not started waits for nothing",
                    "remove one of them, or declare a second signal");
    }

    private void checkCacheControl(MethodDescriptor method) {
        var fault = CacheControl.fault(method);
        if (fault != null)
            refuse(
                    sources.of(
                            method, MethodDescriptorProto.OPTIONS_FIELD_NUMBER, OptionsProto.cacheControl.getNumber()),
                    fault.what(),
                    fault.instead());
    }

    private void checkPaths(MethodDescriptor method) {
        for (var fault : EntityModel.rulesOf(method).faults())
            refuse(
                    sources.of(method, MethodDescriptorProto.OPTIONS_FIELD_NUMBER, AnnotationsProto.http.getNumber()),
                    fault.what(),
                    fault.instead());
    }

    private void checkMark(MethodDescriptor method) {
        var mark = method.getOptions().getIdempotencyLevel();
        if (mark == IdempotencyLevel.IDEMPOTENT)
            refuse(
                    sources.of(
                            method,
                            MethodDescriptorProto.OPTIONS_FIELD_NUMBER,
                            MethodOptions.IDEMPOTENCY_LEVEL_FIELD_NUMBER),
                    "rpc " + method.getName()
                            + " is marked IDEMPOTENT, but idempotency keys make every command idempotent",
                    "remove the mark, or write NO_SIDE_EFFECTS if it changes nothing");
        if (!method.getOptions().hasIdempotencyLevel()
                && LIKE_A_QUERY.matcher(Names.toKebabCase(method.getName())).matches())
            refuse(
                    sources.of(method),
                    "rpc " + method.getName() + " is named like a query but is not marked as one",
                    "add { option idempotency_level = NO_SIDE_EFFECTS; }, or write IDEMPOTENCY_UNKNOWN there if it changes the entity");
    }

    private List<String> classesOf(ServiceDescriptor service) {
        return parts.stream().flatMap(part -> part.classesOf(service).stream()).toList();
    }

    private Place optionOf(ServiceDescriptor service) {
        var option =
                ProcessService.isProcess(service) ? OptionsProto.process.getNumber() : OptionsProto.entity.getNumber();
        return sources.of(service, ServiceDescriptorProto.OPTIONS_FIELD_NUMBER, option);
    }

    private void refuse(Place place, String what, String instead) {
        mistakes.add(new Mistake(place, what, instead));
    }
}
