package dev.parvi.http.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.rpc.Code;
import dev.parvi.entity.EntityType;
import dev.parvi.protobuf.ReflectionAnswer;
import dev.parvi.protobuf.ReflectionQuestion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Answers the questions of gRPC's server reflection. Thread-safe. */
public final class RpcReflection {
    private final List<ServiceDescriptor> services;
    private final Map<String, FileDescriptor> files = new HashMap<>();
    private final Map<String, FileDescriptor> symbols = new HashMap<>();
    private final List<FieldDescriptor> extensions = new ArrayList<>();

    public RpcReflection(List<EntityType<?, ?>> types) {
        this.services = Stream.concat(RpcServices.servicesOf(types).stream(), Stream.of(RpcServices.HEALTH))
                .toList();
        for (var file : RpcServices.filesOf(services)) {
            files.put(file.getName(), file);
            add(file.getServices());
            file.getServices().forEach(service -> add(service.getMethods()));
            add(file.getEnumTypes());
            addExtensions(file.getExtensions());
            file.getMessageTypes().forEach(this::add);
        }
    }

    private void add(Descriptor message) {
        add(List.of(message));
        add(message.getFields());
        add(message.getEnumTypes());
        addExtensions(message.getExtensions());
        message.getNestedTypes().forEach(this::add);
    }

    private void addExtensions(List<FieldDescriptor> declared) {
        add(declared);
        extensions.addAll(declared);
    }

    private void add(List<? extends GenericDescriptor> declared) {
        declared.forEach(each -> symbols.put(each.getFullName(), each.getFile()));
    }

    public ReflectionAnswer answer(ReflectionQuestion question) {
        var answer = ReflectionAnswer.newBuilder().setHost(question.getHost()).setQuestion(question);
        switch (question.getQuestionCase()) {
            case FILE -> describe(files.get(question.getFile()), answer);
            case SYMBOL -> describe(symbols.get(question.getSymbol()), answer);
            case EXTENSION ->
                describe(
                        extensionsOf(question.getExtension().getType())
                                .filter(each -> each.getNumber()
                                        == question.getExtension().getNumber())
                                .map(FieldDescriptor::getFile)
                                .findFirst()
                                .orElse(null),
                        answer);
            case EXTENSIONS_OF ->
                answer.getExtensionsBuilder()
                        .setType(question.getExtensionsOf())
                        .addAllNumbers(extensionsOf(question.getExtensionsOf())
                                .map(FieldDescriptor::getNumber)
                                .toList());
            case SERVICES ->
                services.forEach(
                        each -> answer.getServicesBuilder().addServicesBuilder().setName(each.getFullName()));
            case QUESTION_NOT_SET ->
                answer.getFailureBuilder()
                        .setCode(Code.UNIMPLEMENTED_VALUE)
                        .setMessage("the request has no known question");
        }
        return answer.build();
    }

    private Stream<FieldDescriptor> extensionsOf(String type) {
        return extensions.stream()
                .filter(each -> each.getContainingType().getFullName().equals(type));
    }

    private static void describe(@Nullable FileDescriptor file, ReflectionAnswer.Builder answer) {
        if (file == null)
            answer.getFailureBuilder().setCode(Code.NOT_FOUND_VALUE).setMessage("this node has no such file or symbol");
        else
            for (var each : RpcServices.withImports(Stream.of(file)))
                answer.getFilesBuilder().addDescriptors(bytesOf(each));
    }

    /** The descriptors in generated Java lack the JSON names, which some clients do not compute. */
    private static ByteString bytesOf(FileDescriptor file) {
        var proto = file.toProto().toBuilder();
        for (var message : file.getMessageTypes())
            addJsonNames(message, proto.getMessageTypeBuilder(message.getIndex()));
        return proto.build().toByteString();
    }

    private static void addJsonNames(Descriptor message, DescriptorProto.Builder proto) {
        for (var field : message.getFields())
            proto.getFieldBuilder(field.getIndex()).setJsonName(field.getJsonName());
        for (var nested : message.getNestedTypes()) addJsonNames(nested, proto.getNestedTypeBuilder(nested.getIndex()));
    }
}
