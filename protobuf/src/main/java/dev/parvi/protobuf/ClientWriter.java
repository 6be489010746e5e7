package dev.parvi.protobuf;

import static dev.parvi.protobuf.EntityModel.methodOf;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.compiler.PluginProtos.CodeGeneratorResponse;
import dev.parvi.protobuf.schema.Retention;
import java.util.ArrayList;
import java.util.List;

/**
 * Generates the typed client for use inside a node: one method for each rpc, and methods that return a copy of the client with another
 * option.
 */
final class ClientWriter {
    private static final String ENTITY_PACKAGE = "dev.parvi.entity";

    private final EntityModel entity;
    private final Sources sources = new Sources();
    private final JavaSource java;
    private final String client;
    private final String string;
    private final String duration;
    private final String entityClient;
    private final String entityCommand;
    private final String method;
    private final String future;

    ClientWriter(EntityModel entity, ProtoFiles files) {
        this.entity = entity;
        this.client = entity.clientClass();
        this.java = new JavaSource(new JavaType(entity.javaPackage(), client), files.classesIn(entity.javaPackage()));
        this.string = java.name("java.lang", "String");
        this.duration = java.name("java.time", "Duration");
        this.entityClient = java.name(ENTITY_PACKAGE, "EntityClient");
        this.entityCommand = java.name(ENTITY_PACKAGE, "EntityCommand");
        this.method = java.name(ENTITY_PACKAGE, "EntityType") + ".Method";
        this.future = java.name("java.util.concurrent", "CompletableFuture");
    }

    CodeGeneratorResponse.File write() {
        java.line("/**");
        java.line(" * Sends commands and queries to entities of the type {@code " + entity.typeName() + "}.");
        java.line(" *");
        java.line(" * <p>If a command does not complete, its future fails with a {@link "
                + java.name(ENTITY_PACKAGE, "Rejection") + "}, {@link "
                + java.name(ENTITY_PACKAGE, "NotServing") + "} or {@link "
                + java.name(ENTITY_PACKAGE, "OutcomeUnknown") + "}");
        java.line(" * exception. After {@code OutcomeUnknown}, retry with the same key.");
        java.line(" */");
        java.line("@" + java.name("javax.annotation.processing", "Generated") + "(\"" + EntityGenerator.class.getName()
                + "\")");
        java.open("public final class " + client);
        writeConstruction();
        writeOptions();
        var calls = new ArrayList<Call>();
        entity.service().getMethods().forEach(rpc -> calls.addAll(callsOf(rpc)));
        if (entity.isDeletable()) calls.add(deletion());
        calls.forEach(call -> write(call, future + "<" + call.reply + ">", call.body));
        writeList();
        writeBlocking(calls);
        writeSend();
        java.close();
        return java.toFile(entity.service().getFile().getName());
    }

    private void writeConstruction() {
        java.line("private static final " + java.name("java.util", "List") + "<" + method + "> METHODS = "
                        + entity.entityClass() + ".TYPE.methods();")
                .line("")
                .line("private final " + entityClient + " client;")
                .line("private final " + string + " key;")
                .line("private final long revision;")
                .line("private final " + duration + " timeout;")
                .line("private final " + string + " principal;")
                .line("")
                .open("private " + client + "(" + entityClient + " client, " + string + " key, long revision, "
                        + duration + " timeout, " + string + " principal)");
        java.line("this.client = client;")
                .line("this.key = key;")
                .line("this.revision = revision;")
                .line("this.timeout = timeout;")
                .line("this.principal = principal;")
                .close()
                .line("");
        java.javadoc(
                "",
                "Returns a client with a timeout of 10 seconds that accepts any revision and generates a key for each command.");
        java.open("public static " + client + " of(" + entityClient + " client)")
                .line("return new " + client + "(client, \"\", " + entityCommand + ".ANY_REVISION, " + duration
                        + ".ofSeconds(10), \"\");")
                .close();
    }

    private void writeOptions() {
        writeOption(
                "Returns a client that sends this idempotency key. Use one key per command, and the same key for its retries.",
                "withKey(" + string + " key)");
        writeOption(
                "Returns a client whose commands require this revision of the entity.", "ifRevision(long revision)");
        writeOption("Returns a client with this timeout.", "within(" + duration + " timeout)");
        writeOption(
                "Returns a client that sends commands on behalf of this principal.", "as(" + string + " principal)");
    }

    /** The parameter of each option hides the field of the same name; the other fields are copied. */
    private void writeOption(String words, String signature) {
        java.line("").javadoc("", words);
        java.open("public " + client + " " + signature)
                .line("return new " + client + "(client, key, revision, timeout, principal);")
                .close();
    }

    private void write(Call call, String result, String body) {
        java.line("").javadoc(call.comment, call.otherwise);
        java.open("public " + result + " " + call.name + "(" + call.parameters + ")")
                .line("return " + body + ";")
                .close();
    }

    /** One method of the client. Its Javadoc is the comment of the rpc, if that is not empty. */
    private record Call(String comment, String otherwise, String reply, String name, String parameters, String body) {}

    private List<Call> callsOf(MethodDescriptor rpc) {
        var reply = java.name(ProtocNames.classOf(rpc.getOutputType()));
        var request = java.name(ProtocNames.classOf(rpc.getInputType()));
        var hasRequest = !EntityModel.hasNoRequest(rpc);
        var parameters = string + " id" + (hasRequest ? ", " + request + " request" : "");
        var command = "command(id, METHODS.get(" + rpc.getIndex() + "), "
                + (hasRequest ? "request" : request + ".getDefaultInstance()") + ")";
        var asked = "client.ask(" + command + ")";
        var name = methodOf(rpc);
        var comment = sources.commentOf(rpc);
        if (EntityModel.isRun(rpc)) {
            var empty = java.name("com.google.protobuf", "Empty");
            return List.of(
                    new Call(
                            comment,
                            "Starts the process, and waits for its result.",
                            reply,
                            name,
                            parameters,
                            "replyOf(client.askAndWait(" + command + ", any -> true), " + reply + ".class::cast)"),
                    new Call(
                            "",
                            "Starts the process without waiting for its end.",
                            empty,
                            "start",
                            parameters,
                            "replyOf(" + asked + ", any -> " + empty + ".getDefaultInstance())"));
        }
        var plain = new Call(
                comment,
                "Sends {@code " + rpc.getName() + "}.",
                reply,
                name,
                parameters,
                "replyOf(" + asked + ", " + reply + ".class::cast)");
        if (!EntityModel.isQuery(rpc)) return List.of(plain);
        return List.of(
                plain,
                new Call(
                        "",
                        "Waits until the reply to {@code " + rpc.getName()
                                + "} meets a condition. Fails with a {@code TimeoutException} after the timeout of this client.",
                        reply,
                        name + "Until",
                        parameters + ", " + java.name("java.util.function", "Predicate") + "<" + reply + "> condition",
                        "replyOf(client.askAndWait(" + command + ", reply -> condition.test((" + reply + ") reply)), "
                                + reply + ".class::cast)"));
    }

    private void writeBlocking(List<Call> calls) {
        var blocking = "Blocking" + client;
        var words = "Returns a client whose methods wait for their replies, and throw rejections.";
        java.line("").javadoc("", words);
        java.open("public static " + blocking + " blocking(" + entityClient + " client)")
                .line("return of(client).blocking();")
                .close();
        java.line("")
                .javadoc("", "Returns this client with methods that wait for their replies, and throw rejections.");
        java.open("public " + blocking + " blocking()")
                .line("return new " + blocking + "();")
                .close();
        java.line("").javadoc("", "The methods of the client, which wait for their replies.");
        java.open("public final class " + blocking).line("private " + blocking + "() {}");
        // An rpc may have the name of a private method.
        for (var call : calls)
            write(
                    call,
                    call.reply,
                    client + ".joined(" + client + ".this." + call.name + "("
                            + call.parameters.replaceAll("[^ ,]+ (\\w+)", "$1") + "))");
        java.close().line("");
        java.open("private static <R> R joined(" + future + "<R> answer)")
                .open("try")
                .line("return answer.join();");
        java.close(" catch (" + java.name("java.util.concurrent", "CompletionException") + " failed) {");
        java.line("    throw failed.getCause() instanceof " + java.name("java.lang", "RuntimeException")
                        + " cause ? cause : failed;")
                .line("}")
                .close();
    }

    /** An rpc named {@code Delete} does not conflict, because its method has an additional parameter. */
    private Call deletion() {
        var empty = java.name("com.google.protobuf", "Empty");
        return new Call(
                "",
                "Deletes the entity and all of its stored data permanently.",
                empty,
                "delete",
                string + " id",
                "replyOf(client.ask(command(id, " + entity.entityClass() + ".TYPE.deletion().orElseThrow(), " + empty
                        + ".getDefaultInstance())), " + empty + ".class::cast)");
    }

    /** An rpc named {@code List} does not conflict either. */
    private void writeList() {
        var query = java.name(ENTITY_PACKAGE, "ListQuery");
        java.line("").javadoc("", "Returns a query for the ids of entities, by indexed fields of their states.");
        java.open("public " + query + " list()")
                .line("return " + query + ".of(client, " + entity.entityClass() + ".TYPE);")
                .close();
    }

    private void writeSend() {
        var message = java.name("com.google.protobuf", "Message");
        java.line("")
                .open("private " + entityCommand + " command(" + string + " id, " + method + " method, " + message
                        + " request)");
        // An entity with retention needs the time in a key.
        var generated = Retention.of(entity.service()).isDeclared()
                ? java.name("dev.parvi.entity", "KeyTimes") + ".newKey(" + java.name("java.time", "Instant") + ".now())"
                : java.name("java.util", "UUID") + ".randomUUID().toString()";
        java.line("var ownKey = method.isQuery() ? \"\" : key.isEmpty() ? " + entityCommand + ".GENERATED_KEY_PREFIX + "
                + generated + " : key;");
        java.line("var deadline = " + java.name("java.time", "Instant") + ".now().plus(timeout);");
        java.line("return new " + entityCommand + "(");
        java.continued(entity.entityClass()
                + ".TYPE, id, method, request, ownKey, key.isEmpty(), revision, deadline, principal, \"\");");
        java.close().line("");
        java.open("private static <R> " + future + "<R> replyOf(" + future + "<"
                + java.name(ENTITY_PACKAGE, "CommandOutcome") + "> asked, "
                + java.name("java.util.function", "Function") + "<" + message + ", R> reply)");
        java.line(future + "<R> answer = asked.newIncompleteFuture();");
        java.line("asked.whenComplete((outcome, failure) -> {");
        java.line("    if (failure != null) answer.completeExceptionally(failure);");
        java.line("    else outcome.fold(");
        java.continued("    completed -> answer.complete(reply.apply(completed.reply())),");
        java.continued("    answer::completeExceptionally,");
        java.continued("    answer::completeExceptionally,");
        java.continued("    answer::completeExceptionally);").line("});");
        java.line("return answer;").close();
    }
}
