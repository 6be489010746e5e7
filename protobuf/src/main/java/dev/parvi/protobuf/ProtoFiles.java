package dev.parvi.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.compiler.PluginProtos.CodeGeneratorRequest;
import dev.parvi.protobuf.schema.ProcessService;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The linked files of a request. */
final class ProtoFiles {
    private final Map<String, FileDescriptor> byName;
    private final Set<String> toGenerate;

    private ProtoFiles(Map<String, FileDescriptor> byName, Set<String> toGenerate) {
        this.byName = byName;
        this.toGenerate = toGenerate;
    }

    /** Links the files. protoc has checked them and sends each file after its imports. */
    static ProtoFiles of(CodeGeneratorRequest request) {
        var byName = new LinkedHashMap<String, FileDescriptor>();
        for (var written : request.getProtoFileList()) {
            var file = ProcessService.completed(written);
            if (file.getDependencyCount() > written.getDependencyCount())
                for (var imported : ProcessService.IMPORTS) byName.putIfAbsent(imported.getName(), imported);
            var imports = file.getDependencyList().stream().map(byName::get).toArray(FileDescriptor[]::new);
            try {
                byName.put(file.getName(), FileDescriptor.buildFrom(file, imports));
            } catch (DescriptorValidationException refused) {
                throw new IllegalArgumentException(file.getName() + " is not what protoc would send", refused);
            }
        }
        return new ProtoFiles(byName, new HashSet<>(request.getFileToGenerateList()));
    }

    /** Returns all services with the entity option, including those of imported files, which come first. */
    List<ServiceDescriptor> entities() {
        return byName.values().stream()
                .flatMap(file -> file.getServices().stream())
                .filter(service -> service.getOptions().hasExtension(OptionsProto.entity))
                .toList();
    }

    /** Returns whether the request asks for the code of this file. Imported files are part of the request without that. */
    boolean isToGenerate(FileDescriptor file) {
        return toGenerate.contains(file.getName());
    }

    /** Returns the message with this name in {@code protoPackage}, or with this full name, or null. */
    @Nullable
    Descriptor message(String protoPackage, String name) {
        var local = protoPackage.isEmpty() ? name : protoPackage + "." + name;
        var found = message(local);
        return found == null ? message(name) : found;
    }

    private @Nullable Descriptor message(String fullName) {
        return messages(byName.values().stream().flatMap(file -> file.getMessageTypes().stream()))
                .filter(message -> message.getFullName().equals(fullName))
                .findFirst()
                .orElse(null);
    }

    /** Returns the enum with this full name. */
    EnumDescriptor enumeration(String fullName) {
        return byName.values().stream()
                .flatMap(file -> Stream.concat(
                        file.getEnumTypes().stream(),
                        messages(file.getMessageTypes().stream()).flatMap(outer -> outer.getEnumTypes().stream())))
                .filter(type -> type.getFullName().equals(fullName))
                .findFirst()
                .orElseThrow();
    }

    private static Stream<Descriptor> messages(Stream<Descriptor> outer) {
        return outer.flatMap(message -> Stream.concat(Stream.of(message), messages(message.getNestedTypes().stream())));
    }

    /** Returns the simple names of all classes that protoc generates for this Java package from the files of the request. */
    Set<String> classesIn(String javaPackage) {
        var names = new HashSet<String>();
        byName.values().stream()
                .filter(file -> ProtocNames.packageOf(file).equals(javaPackage))
                .map(ProtocNames::topLevelClasses)
                .forEach((Collection<String> classes) -> names.addAll(classes));
        return names;
    }
}
