package dev.parvi.protobuf;

import static dev.parvi.protobuf.EntityModel.isQuery;
import static dev.parvi.protobuf.EntityModel.methodOf;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.compiler.PluginProtos.CodeGeneratorResponse;
import dev.parvi.protobuf.schema.ProcessService;
import dev.parvi.transcoding.Binding;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates the typed client that uses HTTP: one method for each rpc, and the event streams of the entity and of its type. */
final class HttpClientWriter {
    private static final String CLIENT_PACKAGE = "dev.parvi.client";

    private final EntityModel entity;
    private final Sources sources = new Sources();
    private final JavaSource java;
    private final String client;
    private final String parvi;
    private final String string;
    private final String type;
    private final String events;
    private final String event;

    HttpClientWriter(EntityModel entity, ProtoFiles files) {
        this.entity = entity;
        this.client = entity.httpClientClass();
        this.java = new JavaSource(new JavaType(entity.javaPackage(), client), files.classesIn(entity.javaPackage()));
        this.parvi = java.name(CLIENT_PACKAGE, "ParviClient");
        this.string = java.name("java.lang", "String");
        this.type = "\"" + entity.typeName() + "\"";
        this.event = java.name(ProtocNames.classOf(entity.event()));
        this.events = java.name("java.util.concurrent", "Flow") + ".Publisher<" + java.name(CLIENT_PACKAGE, "Event")
                + "<" + event + ">>";
    }

    CodeGeneratorResponse.File write() {
        java.javadoc(sources.commentOf(entity.service()), "One entity of the type {@code " + entity.typeName() + "}.");
        java.line("@" + java.name("javax.annotation.processing", "Generated") + "(\"" + EntityGenerator.class.getName()
                + "\")");
        java.open("public final class " + client);
        writeConstruction();
        writeFeed();
        writeList();
        entity.service().getMethods().forEach(this::writeRpc);
        if (entity.isDeletable()) writeDelete();
        writeEvents();
        writeOutcome();
        java.close();
        return java.toFile(entity.service().getFile().getName());
    }

    private void writeConstruction() {
        java.line("private final " + parvi + " parvi;")
                .line("private final " + string + " id;")
                .line("")
                .open("private " + client + "(" + parvi + " parvi, " + string + " id)")
                .line("this.parvi = parvi;")
                .line("this.id = id;")
                .close()
                .line("");
        java.javadoc("", "Returns a client for the entity with this id, which need not exist yet. Sends no request.");
        java.open("public static " + client + " of(" + parvi + " parvi, " + string + " id)")
                .line("return new " + client + "(parvi, id);")
                .close();
    }

    private void writeFeed() {
        java.line("")
                .javadoc(
                        "",
                        "Returns the events of all entities of the type after {@code cursor}, each at least once. An empty cursor"
                                + " returns all events.");
        java.open("public static " + events + " changes(" + parvi + " parvi, " + string + " cursor)")
                .line("return parvi.changes(" + type + ", cursor, " + event + ".getDefaultInstance());")
                .close()
                .line("");
        java.javadoc("", "Creates a query for the cursor after all existing events.");
        java.open("public static " + java.name(CLIENT_PACKAGE, "Query") + "<" + string + "> changesEnd(" + parvi
                        + " parvi)")
                .line("return parvi.changesEnd(" + type + ");")
                .close();
    }

    private void writeList() {
        java.line("")
                .javadoc(
                        "",
                        "Returns a list of all entities of the type, to which conditions can be added. Sends no request.");
        java.open("public static " + java.name(CLIENT_PACKAGE, "EntityList") + "<"
                        + java.name("com.google.protobuf", "Empty") + "> list(" + parvi + " parvi)")
                .line("return parvi.list(" + type + ")" + (entity.isProcess() ? packing() : "") + ";")
                .close();
    }

    private String packing() {
        var service = entity.service();
        return Stream.concat(
                        Stream.of(service.findMethodByName(ProcessService.RUN).getOutputType()),
                        ProcessService.statusOf(service).stream())
                .map(message -> java.name(ProtocNames.classOf(message)) + ".getDefaultInstance()")
                .collect(Collectors.joining(", ", ".packing(", ")"));
    }

    private void writeRpc(MethodDescriptor method) {
        var request = isQuery(method) ? "query" : "command";
        var reply = java.name(ProtocNames.classOf(method.getOutputType()));
        java.line("")
                .javadoc(sources.commentOf(method), "Creates the " + request + " {@code " + method.getName() + "}.");
        var type = java.name(ProtocNames.classOf(method.getInputType()));
        var hasRequest = !EntityModel.hasNoRequest(method);
        java.open("public " + java.name(CLIENT_PACKAGE, isQuery(method) ? "Query" : "Command") + "<" + reply + "> "
                + methodOf(method) + "(" + (hasRequest ? type + " " + request : "") + ")");
        var bindings = EntityModel.rulesOf(method).bindings();
        var place = bindings.isEmpty()
                ? this.type + ", id, \"" + Names.toKebabCase(method.getName()) + "\""
                : path(bindings.get(0), method) + ", id";
        java.line("return parvi." + request + "(" + place + ", "
                + (hasRequest ? request : type + ".getDefaultInstance()") + ", " + reply + ".getDefaultInstance());");
        java.close();
        if (!EntityModel.isRun(method)) return;
        java.line("").javadoc("", "Creates the command that starts the process without waiting for its end.");
        java.open("public " + java.name(CLIENT_PACKAGE, "Command") + "<" + java.name("com.google.protobuf", "Empty")
                        + "> start(" + type + " command)")
                .line("return parvi.withoutWaiting(run(command));")
                .close();
    }

    /** Returns the first custom path. */
    private String path(Binding binding, MethodDescriptor method) {
        return Stream.of(
                        binding.method(),
                        binding.template().toString(),
                        binding.body(),
                        binding.responseBody(),
                        binding.idVariable(),
                        entity.typeName() + "/" + Names.toKebabCase(method.getName()))
                .map(JavaSource::literal)
                .collect(Collectors.joining(", ", "new " + parvi + ".Path(", ")"));
    }

    /** An rpc named {@code Delete} does not conflict, because its method has a parameter. */
    private void writeDelete() {
        java.line("")
                .javadoc("", "Creates the command that deletes the entity and all of its stored data permanently.");
        java.open("public " + java.name(CLIENT_PACKAGE, "Command") + "<" + java.name("com.google.protobuf", "Empty")
                        + "> delete()")
                .line("return parvi.deletion(" + type + ", id);")
                .close();
    }

    private void writeEvents() {
        java.line("")
                .javadoc(
                        "",
                        "Returns the events after {@code revision}, existing and new ones, each once and in order.");
        java.open("public " + events + " eventsAfter(long revision)")
                .line("return parvi.events(" + type + ", id, revision, " + event + ".getDefaultInstance());")
                .close();
    }

    private void writeOutcome() {
        java.line("").javadoc("", "Creates a query for the outcome of the command with this idempotency key.");
        java.open("public " + java.name(CLIENT_PACKAGE, "Query") + "<" + java.name(CLIENT_PACKAGE, "Outcome")
                        + "> outcome(" + string + " key)")
                .line("return parvi.outcome(" + type + ", id, key);")
                .close();
    }
}
