package dev.parvi.protobuf;

import com.google.api.AnnotationsProto;
import com.google.protobuf.DescriptorProtos.Edition;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.JavaFeaturesProto;
import com.google.protobuf.compiler.PluginProtos.CodeGeneratorRequest;
import com.google.protobuf.compiler.PluginProtos.CodeGeneratorResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The protoc plugin: reads a request from standard input and writes the generated files to standard output. Depending on the plugin's
 * option, it generates for each service with the entity option the base class and a typed client, the base class of consumers, or a client
 * that uses HTTP. The option {@code lock=FOLDER}, with the folder of the sources, uses their {@linkplain SchemaLock lock files}.
 */
public final class EntityGenerator {
    private static final int FEATURES = CodeGeneratorResponse.Feature.FEATURE_PROTO3_OPTIONAL_VALUE
            | CodeGeneratorResponse.Feature.FEATURE_SUPPORTS_EDITIONS_VALUE;

    private static final String LOCK = "lock=";

    private EntityGenerator() {}

    public static void main(String[] arguments) throws IOException {
        var request = CodeGeneratorRequest.parseFrom(System.in, options());
        generate(request, System.err::println).writeTo(System.out);
        System.out.flush();
    }

    /** Returns the extensions that the generator reads. */
    static ExtensionRegistry options() {
        var registry = ExtensionRegistry.newInstance();
        OptionsProto.registerAllExtensions(registry);
        AnnotationsProto.registerAllExtensions(registry);
        JavaFeaturesProto.registerAllExtensions(registry);
        return registry;
    }

    /** Generates all files. If there are mistakes, the response contains no files, only an error that lists all of them. */
    static CodeGeneratorResponse generate(CodeGeneratorRequest request, Consumer<String> onWarning) {
        var response = CodeGeneratorResponse.newBuilder()
                .setSupportedFeatures(FEATURES)
                .setMinimumEdition(Edition.EDITION_PROTO2_VALUE)
                .setMaximumEdition(Edition.EDITION_2024_VALUE);
        var options = Arrays.stream(request.getParameter().split(",", -1))
                .map(String::strip)
                .toList();
        Set<Part> parts;
        try {
            parts = Part.parse(
                    options.stream().filter(option -> !option.startsWith(LOCK)).collect(Collectors.joining(",")));
        } catch (IllegalArgumentException unknown) {
            return response.setError(String.valueOf(unknown.getMessage())).build();
        }
        var files = ProtoFiles.of(request);
        var reader = new EntityReader(files, parts);
        var entities = reader.read();
        reader.warnings()
                .forEach(warning ->
                        onWarning.accept(warning.place() + ": warning: " + warning.what() + "; " + warning.instead()));
        var mistakes = reader.mistakes();
        var sources = options.stream().filter(option -> option.startsWith(LOCK)).findFirst();
        if (mistakes.isEmpty() && sources.isPresent()) {
            try {
                var folder = Path.of(sources.get().substring(LOCK.length()));
                mistakes = new SchemaLock(files, folder).check(entities);
            } catch (IOException | IllegalArgumentException failure) {
                return response.setError("The lock file cannot be used: " + failure.getMessage())
                        .build();
            }
        }
        if (!mistakes.isEmpty()) return response.setError(toError(mistakes)).build();
        for (var entity : entities) {
            if (parts.contains(Part.ENTITY)) {
                response.addFile(new EntityWriter(entity, files).write());
                response.addFile(new ClientWriter(entity, files).write());
                if (entity.isProcess()) response.addFile(new ProcessWriter(entity, files).write());
            }
            if (parts.contains(Part.CONSUMER) && !entity.isProcess())
                response.addFile(new ConsumerWriter(entity, files).write());
            if (parts.contains(Part.HTTP_CLIENT)) response.addFile(new HttpClientWriter(entity, files).write());
        }
        return response.build();
    }

    /** protoc prints the first line behind the name of the plugin, so the locations start on the second line. */
    private static String toError(List<Mistake> mistakes) {
        var error = new StringBuilder(mistakes.size() == 1 ? "1 mistake" : mistakes.size() + " mistakes");
        for (var mistake : mistakes) error.append('\n').append(mistake);
        return error.toString();
    }
}
