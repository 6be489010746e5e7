package dev.parvi.protobuf;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.compiler.PluginProtos.CodeGeneratorResponse;
import dev.parvi.protobuf.schema.ProcessService;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;

/** Generates the base class of a process: its function, and a method that waits for each signal. */
final class ProcessWriter {
    static final String PACKAGE = "dev.parvi.process";

    private final EntityModel process;
    private final Sources sources = new Sources();
    private final JavaSource java;
    private final Set<String> constants = new HashSet<>();

    ProcessWriter(EntityModel process, ProtoFiles files) {
        this.process = process;
        this.java = new JavaSource(
                new JavaType(process.javaPackage(), process.processClass()), files.classesIn(process.javaPackage()));
    }

    CodeGeneratorResponse.File write() {
        var service = process.service();
        var run = service.findMethodByName(ProcessService.RUN);
        var request = java.name(ProtocNames.classOf(run.getInputType()));
        var result = java.name(ProtocNames.classOf(run.getOutputType()));
        var string = java.name("java.lang", "String");
        var override = "@" + java.name("java.lang", "Override");
        java.javadoc(sources.commentOf(service), "The process {@code " + service.getFullName() + "}.");
        java.line("@" + java.name("javax.annotation.processing", "Generated") + "(\"" + EntityGenerator.class.getName()
                + "\")");
        java.open("public abstract class " + process.processClass() + " extends " + java.name(PACKAGE, "DurableProcess")
                + "<" + request + ", " + result + ">");
        java.javadoc("", "The type of the process, as {@code AccessRules} and other tools take it.");
        java.line("public static final " + java.name("dev.parvi.entity", "EntityType") + "<"
                        + java.name("dev.parvi.protobuf", "ProcessState") + ", "
                        + java.name("dev.parvi.protobuf", "ProcessEvent") + "> TYPE = " + process.entityClass()
                        + ".TYPE;")
                .line("");
        java.line(override)
                .open("public final " + process.entityClass() + " entity()")
                .line("return new " + process.entityClass() + "();")
                .close();
        // The position of the consumer must not depend on the name of the author's class.
        java.line("")
                .line(override)
                .open("public final " + string + " name()")
                .line("return \"" + process.typeName() + "-process\";")
                .close();
        service.getMethods().stream()
                .filter(method -> ProcessService.isSignal(method.getName()))
                .forEach(this::writeSignal);
        return java.close().toFile(service.getFile().getName());
    }

    private void writeSignal(MethodDescriptor method) {
        var signal = java.name(ProtocNames.classOf(method.getInputType()));
        var name = EntityModel.methodOf(method);
        java.line("")
                .javadoc(
                        "",
                        "Takes the oldest signal {@code " + method.getName()
                                + "}, or waits for one. The result is empty if none comes in time.");
        java.open("protected static " + java.name("java.util", "Optional") + "<" + signal + "> await"
                + Character.toUpperCase(name.charAt(0)) + name.substring(1) + "(" + java.name(PACKAGE, "ProcessContext")
                + " process, " + java.name("java.time", "Duration") + " timeout)");
        java.line("return awaitSignal(process, \"" + method.getName() + "\", " + signal
                        + ".getDefaultInstance(), timeout);")
                .close();
        var constant = "ON_"
                + method.getName().replaceAll("([a-z0-9])([A-Z])", "$1_$2").toUpperCase(Locale.ROOT);
        // Rpcs may differ only in their case.
        while (!constants.add(constant)) constant += "_";
        var optional = java.name("java.util", "Optional");
        var awaitable = java.name(PACKAGE, "Awaitable");
        java.line("")
                .javadoc(
                        "",
                        "Takes the oldest signal {@code " + method.getName() + "}, or waits for one until this time.");
        java.open("protected static " + optional + "<" + signal + "> await" + Character.toUpperCase(name.charAt(0))
                + name.substring(1) + "(" + java.name(PACKAGE, "ProcessContext") + " process, "
                + java.name("java.time", "Instant") + " deadline)");
        java.line("var first = process.first(" + constant + ", process.until(deadline));")
                .line("return first.is(" + constant + ") ? " + optional + ".of((" + signal + ") first.value()) : "
                        + optional + ".empty();")
                .close();
        java.line("")
                .javadoc(
                        "",
                        "The signal {@code " + method.getName()
                                + "}, for {@code process.first} and {@code process.discardUnused}.");
        java.line("public static final " + awaitable + " " + constant + " = new " + awaitable + ".Signal(\""
                + method.getName() + "\", " + signal + ".getDefaultInstance());");
    }
}
