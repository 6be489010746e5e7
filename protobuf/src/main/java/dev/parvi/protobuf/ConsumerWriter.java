package dev.parvi.protobuf;

import static dev.parvi.protobuf.EntityModel.methodOf;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.compiler.PluginProtos.CodeGeneratorResponse;
import dev.parvi.protobuf.schema.Retention;

/** Generates the base class of a consumer: the dispatch, and one empty method for each event. */
final class ConsumerWriter {
    private static final String ENTITY_PACKAGE = "dev.parvi.entity";

    private final EntityModel entity;
    private final Sources sources = new Sources();
    private final JavaSource java;
    private final String event;
    private final String arguments;

    ConsumerWriter(EntityModel entity, ProtoFiles files) {
        this.entity = entity;
        this.java = new JavaSource(
                new JavaType(entity.javaPackage(), entity.consumerClass()), files.classesIn(entity.javaPackage()));
        this.event = java.name(ProtocNames.classOf(entity.event()));
        this.arguments =
                java.name(ENTITY_PACKAGE, "EventContext") + " context) throws " + java.name("java.lang", "Exception");
    }

    CodeGeneratorResponse.File write() {
        java.javadoc(
                "",
                "Receives the events of entities of the type {@code " + entity.typeName()
                        + "}. Override the methods of the events that matter.");
        var file = entity.service().getFile().getName();
        // The compiler finds the lock file of a consumer by this comment.
        java.line("@" + java.name("javax.annotation.processing", "Generated") + "(value = \""
                + EntityGenerator.class.getName() + "\", comments = " + JavaSource.literal(file) + ")");
        java.open("public abstract class " + entity.consumerClass() + " extends "
                + java.name(ENTITY_PACKAGE, "EventConsumer") + "<" + event + ">");
        // The build reads these constants from the class file, where the comment is missing.
        java.line("private static final " + java.name("java.lang", "String") + " PROTO_FILE = "
                + JavaSource.literal(file) + ";");
        if (Retention.of(entity.service()).isDeclared())
            java.line("private static final boolean HAS_RETENTION = true;");
        java.line("").line("@" + java.name("java.lang", "Override"));
        java.open("public final " + java.name(ENTITY_PACKAGE, "EntityType") + "<?, " + event + "> type()")
                .line("return " + entity.entityClass() + ".TYPE;")
                .close();
        entity.cases().getFields().forEach(this::writeEvent);
        writeAccept();
        java.close();
        return java.toFile(file);
    }

    private void writeEvent(FieldDescriptor field) {
        var comment = sources.commentOf(field);
        java.line("")
                .javadoc(
                        comment.isEmpty() ? sources.commentOf(field.getMessageType()) : comment,
                        "Reacts to {@code " + field.getName() + "}.");
        java.line("protected void " + methodOf(field) + "(" + java.name(ProtocNames.classOf(field.getMessageType()))
                + " event, " + arguments + " {}");
    }

    private void writeAccept() {
        java.line("").line("@" + java.name("java.lang", "Override"));
        java.open("protected final void accept(" + event + " event, " + arguments);
        java.open("switch (event." + ProtocNames.caseAccessor(entity.cases()) + "())");
        for (var field : entity.cases().getFields())
            java.line("case " + ProtocNames.caseConstant(field) + " -> " + methodOf(field) + "(event.get"
                    + ProtocNames.accessor(field) + "(), context);");
        java.line("default -> throw new " + java.name("java.lang", "IllegalStateException") + "(");
        java.continued("\"this release does not know the " + entity.event().getFullName() + " with field \"");
        java.continued("        + event.getUnknownFields().asMap().keySet());");
        java.close().close();
    }
}
