package dev.parvi.testkit.drill;

import com.google.api.AnnotationsProto;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityType;
import dev.parvi.http.validation.Rules;
import dev.parvi.runtime.config.StartFailure;
import dev.parvi.testkit.harness.EntityRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** The requests that clients of a drill send: all commands and queries of the entities, or only the commands given by the user. */
final class DrillRequests {
    private static final int ELEMENTS_MAX = 1000;

    private final List<EntityType<?, ?>> types;
    private final List<Template> commands = new ArrayList<>();
    private final List<Template> queries = new ArrayList<>();
    private final List<String> omitted = new ArrayList<>();
    private final RequestMaker maker;
    private final boolean isGenerated;

    private DrillRequests(List<EntityType<?, ?>> types, boolean isGenerated) {
        this.isGenerated = isGenerated;
        this.types = types;
        this.maker = new RequestMaker(Rules.of(
                types.stream()
                        .flatMap(type -> type.methods().stream())
                        .map(method -> method.request().getDescriptorForType())
                        .distinct()
                        .toList(),
                ELEMENTS_MAX));
    }

    /**
     * Throws a {@link StartFailure} if an option does not match the entities.
     *
     * @param wanted names of types; empty for all
     * @param sends the commands to send, such as <code>deposit {"amount": 1}</code>; empty for all commands, with generated requests
     */
    static DrillRequests of(List<Entity<?, ?>> entities, List<String> wanted, List<String> sends) {
        var types = new ArrayList<EntityType<?, ?>>();
        for (var entity : entities)
            if (wanted.isEmpty() || wanted.contains(entity.type().name())) types.add(entity.type());
        var there = entities.stream().map(entity -> entity.type().name()).toList();
        for (var name : wanted)
            if (!there.contains(name))
                throw StartFailure.usage(
                        "There is no entity type \"" + name + "\"; there is " + String.join(", ", there) + ".");
        var requests = new DrillRequests(types, sends.isEmpty());
        types.forEach(requests::addMethods);
        if (!sends.isEmpty()) {
            requests.commands.clear();
            sends.forEach(requests::addChosen);
        }
        if (requests.commands.isEmpty())
            throw StartFailure.usage(
                    "There is nothing to send: no entity has a command without its own path template.");
        return requests;
    }

    private void addMethods(EntityType<?, ?> type) {
        for (var method : type.methods()) {
            var isElsewhere =
                    type.service().findMethodByName(method.name()).getOptions().hasExtension(AnnotationsProto.http);
            if (isElsewhere) omitted.add(type.name() + '/' + method.path());
            else (method.isQuery() ? queries : commands).add(new Template(type.name(), method, ""));
        }
    }

    private void addChosen(String send) {
        var text = send.strip();
        var end = text.indexOf(' ');
        var path = end < 0 ? text : text.substring(0, end);
        var json = end < 0 ? "{}" : text.substring(end).strip();
        var slash = path.indexOf('/');
        var type = slash < 0 ? "" : path.substring(0, slash);
        var name = path.substring(slash + 1);
        if (slash < 0 && types.size() > 1)
            throw StartFailure.usage("--send \"" + send + "\" does not name the entity type: write "
                    + types.get(0).name() + '/' + path + ", for example.");
        commands.add(new Template(type.isEmpty() ? types.get(0).name() : type, commandOf(send, type, name), json));
    }

    private EntityType.Method commandOf(String send, String typeName, String name) {
        var type = types.stream()
                .filter(one -> typeName.isEmpty() || one.name().equals(typeName))
                .findFirst()
                .orElseThrow(() -> StartFailure.usage(
                        "--send \"" + send + "\": there is no type \"" + typeName + "\" in this drill."));
        var commands = type.methods().stream()
                .filter(method -> !method.isQuery() && !omitted.contains(type.name() + '/' + method.path()))
                .toList();
        var method = commands.stream()
                .filter(one -> one.path().equals(name) || one.name().equals(name))
                .findFirst()
                .orElseThrow(() -> StartFailure.usage("--send \"" + send + "\": \"" + name
                        + "\" is not a command of "
                        + type.name() + "; the commands are "
                        + String.join(
                                ", ",
                                commands.stream().map(EntityType.Method::path).toList()) + "."));
        requireReadable(send, method);
        return method;
    }

    private static void requireReadable(String send, EntityType.Method method) {
        var end = send.strip().indexOf(' ');
        if (end < 0) return;
        try {
            JsonFormat.parser()
                    .merge(send.strip().substring(end), method.request().newBuilderForType());
        } catch (InvalidProtocolBufferException unreadable) {
            throw StartFailure.usage("--send \"" + send + "\": invalid "
                    + method.request().getDescriptorForType().getName() + ": " + unreadable.getMessage() + ".");
        }
    }

    List<String> typeNames() {
        return types.stream().map(EntityType::name).toList();
    }

    List<String> deletableTypeNames() {
        return types.stream()
                .filter(type -> type.deletion().isPresent())
                .map(EntityType::name)
                .toList();
    }

    /** Returns whether the drill chooses the commands, and not the user. */
    boolean isGenerated() {
        return isGenerated;
    }

    /** Returns the methods that are not called because they have a path template of their own. */
    List<String> omitted() {
        return List.copyOf(omitted);
    }

    boolean hasQueries() {
        return !queries.isEmpty();
    }

    EntityRequest command(Random random) {
        return request(commands.get(random.nextInt(commands.size())), random);
    }

    EntityRequest query(Random random) {
        return request(queries.get(random.nextInt(queries.size())), random);
    }

    private EntityRequest request(Template template, Random random) {
        var json = template.json.isEmpty() ? toJson(maker.make(template.method.request(), random)) : template.json;
        return new EntityRequest(template.type, template.method.name(), template.method.path(), json);
    }

    /** Parses the request's message. */
    Message toMessage(EntityRequest request) {
        var type = types.stream()
                .filter(one -> one.name().equals(request.type()))
                .findFirst()
                .orElseThrow();
        var method = type.method(request.method());
        if (method == null) throw new IllegalArgumentException("there is no " + request);
        try {
            var message = method.request().newBuilderForType();
            JsonFormat.parser().merge(request.json(), message);
            return message.build();
        } catch (InvalidProtocolBufferException unreadable) {
            throw new IllegalStateException(request + " is not readable", unreadable);
        }
    }

    static String toJson(Message message) {
        try {
            return JsonFormat.printer().omittingInsignificantWhitespace().print(message);
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException("a generated request has no JSON form", impossible);
        }
    }

    /**
     * @param json the request's body, or empty if it is to be generated
     */
    private record Template(String type, EntityType.Method method, String json) {}
}
