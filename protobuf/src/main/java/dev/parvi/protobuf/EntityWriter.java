package dev.parvi.protobuf;

import static dev.parvi.protobuf.EntityModel.isQuery;
import static dev.parvi.protobuf.EntityModel.methodOf;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.compiler.PluginProtos.CodeGeneratorResponse;
import dev.parvi.protobuf.schema.FormerState;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Generates the base class of an entity: the dispatch, and one abstract method for each rpc and each event. */
final class EntityWriter {
    private static final String ENTITY_PACKAGE = "dev.parvi.entity";
    private static final int FACTORY_FIELDS_MAX = 5;

    private final EntityModel entity;
    private final Sources sources = new Sources();
    private final JavaSource java;
    private final String state;
    private final String event;
    private final String context;
    /** The signatures of the generated methods as text, to omit a factory method that Java would refuse as a duplicate. */
    private final Set<String> signatures = new HashSet<>();

    EntityWriter(EntityModel entity, ProtoFiles files) {
        this.entity = entity;
        this.java = new JavaSource(
                new JavaType(entity.javaPackage(), entity.entityClass()), files.classesIn(entity.javaPackage()));
        this.state = java.name(ProtocNames.classOf(entity.state()));
        this.event = java.name(ProtocNames.classOf(entity.event()));
        this.context = java.name(ENTITY_PACKAGE, "CommandContext");
    }

    CodeGeneratorResponse.File write() {
        java.javadoc(
                sources.commentOf(entity.service()),
                "The entity {@code " + entity.service().getFullName() + "}.");
        java.line("@" + java.name("javax.annotation.processing", "Generated") + "(\"" + EntityGenerator.class.getName()
                + "\")");
        if (entity.isProcess()) {
            java.open("public final class " + entity.entityClass() + " extends "
                    + java.name(ProcessWriter.PACKAGE, "ProcessEntity"));
            writeType();
            return java.close().toFile(entity.service().getFile().getName());
        }
        java.open("public abstract class " + entity.entityClass() + " extends " + java.name(ENTITY_PACKAGE, "Entity")
                + "<" + state + ", " + event + ">");
        writeType();
        entity.service().getMethods().forEach(this::writeRpc);
        if (entity.hasAlarm()) writeAlarm();
        if (entity.memory() != null) writeMemory(java.name(ProtocNames.classOf(entity.memory())));
        entity.cases().getFields().forEach(this::writeEvent);
        entity.cases().getFields().forEach(this::writeFactories);
        FormerState.of(entity.state()).ifPresent(this::writeConvert);
        writeDispatch("Effect", "decide", method -> !EntityModel.isNote(method));
        if (entity.memory() != null) writeDispatch("NoteEffect", "decideNote", EntityModel::isNote);
        writeApply();
        java.close();
        return java.toFile(entity.service().getFile().getName());
    }

    private void writeType() {
        var type = java.name(ENTITY_PACKAGE, "EntityType") + "<" + state + ", " + event + ">";
        var file = entity.service().getFile();
        java.javadoc("", "The entity type {@code " + entity.typeName() + "}.");
        java.line("public static final " + type + " TYPE = " + java.name(ENTITY_PACKAGE, "EntityType") + ".of(");
        java.continued("\"" + entity.typeName() + "\",");
        java.continued(java.name(ProtocNames.fileClass(file)) + ".getDescriptor().findServiceByName(\""
                + entity.service().getName() + "\"),");
        java.continued(state + ".getDefaultInstance(),");
        java.continued(event + ".getDefaultInstance(),");
        var methods = entity.service().getMethods();
        var list = java.name("java.util", "List");
        java.continued(list + ".of(" + (methods.isEmpty() ? "))" : ""));
        for (var method : methods)
            java.continued("        " + toMethod(method) + (method.getIndex() == methods.size() - 1 ? "))" : ","));
        java.continued(".withComments(" + list + ".of("
                + Comments.of(entity, sources).stream()
                        .map(line -> "\n" + " ".repeat(20) + JavaSource.literal(line))
                        .collect(Collectors.joining(","))
                + "));");
        java.line("");
        java.line("@" + java.name("java.lang", "Override"));
        java.open("public final " + type + " type()").line("return TYPE;").close();
    }

    private String toMethod(MethodDescriptor method) {
        return "new " + java.name(ENTITY_PACKAGE, "EntityType") + ".Method("
                + method.getIndex() + ", \""
                + method.getName() + "\", \""
                + Names.toKebabCase(method.getName()) + "\", "
                + isQuery(method) + ", "
                + java.name(ProtocNames.classOf(method.getInputType())) + ".getDefaultInstance(), "
                + java.name(ProtocNames.classOf(method.getOutputType())) + ".getDefaultInstance())";
    }

    private void writeRpc(MethodDescriptor method) {
        var effect = java.name(
                ENTITY_PACKAGE, isQuery(method) ? "ReadEffect" : EntityModel.isNote(method) ? "NoteEffect" : "Effect");
        var request = java.name(ProtocNames.classOf(method.getInputType()));
        java.line("").javadoc(sources.commentOf(method), "Decides {@code " + method.getName() + "}.");
        java.line("protected abstract " + effect + "<" + java.name(ProtocNames.classOf(method.getOutputType())) + "> "
                + methodOf(method) + "(" + state + " state, " + request + " "
                + EntityModel.kindOf(method) + ", " + context + " context);");
        signatures.add(methodOf(method) + List.of(state, request, context));
    }

    private void writeAlarm() {
        var effect = java.name(ENTITY_PACKAGE, "Effect");
        var parameters = "(" + state + " state, " + context + " context)";
        java.line("")
                .javadoc(
                        "",
                        "Decides when the time of the alarm has passed, perhaps long ago. It must store events that clear the time or move it later.");
        java.line("protected abstract " + effect + "<" + java.name("com.google.protobuf", "Empty") + "> alarm"
                + parameters + ";");
        java.line("").line("@" + java.name("java.lang", "Override"));
        java.open("protected final " + effect + "<?> decideAlarm" + parameters)
                .line("return alarm(state, context);")
                .close();
    }

    private void writeMemory(String memory) {
        java.line("")
                .javadoc(
                        "",
                        "Returns what the last note has remembered. It can be lost at any time, so empty memory proves nothing.");
        java.open("protected static " + java.name("java.util", "Optional") + "<" + memory + "> memory(" + context
                        + " context)")
                .line("return context.memory().map(" + memory + ".class::cast);")
                .close();
        var remembering = java.name(ENTITY_PACKAGE, "NoteEffect") + ".Remembering";
        java.line("").javadoc("", "Replaces the memory, in the result of a note.");
        java.open("protected static " + remembering + "<" + state + ", " + event + "> remember(" + memory + " memory)")
                .line("return new " + remembering + "<>(memory, " + java.name("java.util", "List") + ".of());")
                .close();
        signatures.add("remember" + List.of(memory));
    }

    private void writeEvent(FieldDescriptor field) {
        var message = java.name(ProtocNames.classOf(field.getMessageType()));
        var comment = sources.commentOf(field);
        java.line("")
                .javadoc(
                        comment.isEmpty() ? sources.commentOf(field.getMessageType()) : comment,
                        "Returns the state after {@code " + field.getName() + "}.");
        java.line("protected abstract " + state + " " + methodOf(field) + "(" + state + " state, " + message
                + " event);");
        signatures.add(methodOf(field) + List.of(state, message));
    }

    private void writeFactories(FieldDescriptor field) {
        var message = java.name(ProtocNames.classOf(field.getMessageType()));
        if (signatures.add(methodOf(field) + List.of(message))) {
            java.line("").javadoc("", "Creates the event {@code " + field.getName() + "} for {@code persist}.");
            java.open("protected static " + event + " " + methodOf(field) + "(" + message + " event)")
                    .line("return " + event + ".newBuilder().set" + ProtocNames.accessor(field) + "(event).build();")
                    .close();
        }
        var parts = field.getMessageType().getFields();
        if (!isPlain(parts)) return;
        var types = parts.stream().map(part -> JavaType.ofField(part, java)).toList();
        if (!signatures.add(methodOf(field) + types)) return;
        var parameters = parts.stream()
                .map(part -> types.get(part.getIndex()) + " " + parameter(part, message))
                .collect(Collectors.joining(", "));
        java.line("").javadoc("", "Creates the event {@code " + field.getName() + "} for {@code persist}.");
        java.open("protected static " + event + " " + methodOf(field) + "(" + parameters + ")");
        java.line("return " + event + ".newBuilder()");
        java.continued(".set" + ProtocNames.accessor(field) + "(" + message + ".newBuilder()");
        for (var part : parts)
            java.continued("        .set" + ProtocNames.accessor(part) + "(" + parameter(part, message) + ")");
        java.continued("        .build())").continued(".build();").close();
    }

    /** A parameter hides a package of the same name, such as {@code com}. */
    private String parameter(FieldDescriptor field, String message) {
        var name = Names.toVariable(field.getName());
        return event.startsWith(name + ".") || message.startsWith(name + ".") ? name + "_" : name;
    }

    /** Returns whether the event has few fields that are always set, so that they are readable as arguments of a factory method. */
    private static boolean isPlain(List<FieldDescriptor> fields) {
        return fields.size() <= FACTORY_FIELDS_MAX
                && fields.stream().noneMatch(field -> field.isRepeated() || field.getContainingOneof() != null)
                && fields.stream()
                                .map(field -> Names.toVariable(field.getName()))
                                .distinct()
                                .count()
                        == fields.size();
    }

    private void writeConvert(FormerState former) {
        var message = java.name(ProtocNames.classOf(former.message()));
        java.line("")
                .javadoc(
                        "",
                        "Returns a stored state with the values of the fields that it has lost. Some of these may have none.");
        java.line("protected abstract " + state + " convert(" + state + " state, " + message + " former);");
        java.line("").line("@" + java.name("java.lang", "Override"));
        java.open("protected final " + state + " convertStored(" + state + " state, "
                        + java.name("com.google.protobuf", "ByteString") + " stored) throws "
                        + java.name("com.google.protobuf", "InvalidProtocolBufferException"))
                .line("return convert(state, " + java.name(ENTITY_PACKAGE, "MessageBytes") + ".parse(" + message
                        + ".getDefaultInstance(), stored));")
                .close();
    }

    private void writeDispatch(String effect, String name, Predicate<MethodDescriptor> isIncluded) {
        java.line("").line("@" + java.name("java.lang", "Override"));
        java.open("protected final " + java.name(ENTITY_PACKAGE, effect) + "<?> " + name + "("
                + java.name(ENTITY_PACKAGE, "EntityType") + ".Method method, " + state + " state, "
                + java.name("com.google.protobuf", "Message") + " request, " + context + " context)");
        var methods = entity.service().getMethods().stream().filter(isIncluded).toList();
        var unknown = "throw new " + java.name("java.lang", "IllegalArgumentException")
                + "(method.name() + \" is not a method of " + entity.typeName() + "\");";
        if (methods.isEmpty()) {
            java.line(unknown).close();
            return;
        }
        java.open("return switch (method.index())");
        for (var method : methods)
            java.line("case " + method.getIndex() + " -> " + methodOf(method) + "(state, ("
                    + java.name(ProtocNames.classOf(method.getInputType())) + ") request, context);");
        java.line("default -> " + unknown);
        java.close(";").close();
    }

    private void writeApply() {
        java.line("").line("@" + java.name("java.lang", "Override"));
        java.open("protected final " + state + " apply(" + state + " state, " + event + " event)");
        java.open("return switch (event." + ProtocNames.caseAccessor(entity.cases()) + "())");
        for (var field : entity.cases().getFields())
            java.line("case " + ProtocNames.caseConstant(field) + " -> " + methodOf(field) + "(state, event.get"
                    + ProtocNames.accessor(field) + "());");
        java.line("default -> throw new " + java.name("java.lang", "IllegalStateException") + "(");
        java.continued("\"this release does not know the " + entity.event().getFullName() + " with field \"");
        java.continued("        + event.getUnknownFields().asMap().keySet());");
        java.close(";").close();
    }
}
