package dev.parvi.http.rpc;

import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.rpc.ErrorDetailsProto;
import dev.parvi.entity.EntityType;
import dev.parvi.protobuf.HealthProto;
import dev.parvi.protobuf.LiveProto;
import dev.parvi.protobuf.schema.ProcessService;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The services that a node serves, and the files that clients need for them. */
public final class RpcServices {
    public static final ServiceDescriptor LIVE =
            LiveProto.getDescriptor().getServices().get(0);
    public static final ServiceDescriptor HEALTH =
            HealthProto.getDescriptor().getServices().get(0);

    private RpcServices() {}

    /** Returns those of the types, and that of live values. */
    public static List<ServiceDescriptor> servicesOf(List<EntityType<?, ?>> types) {
        return Stream.concat(types.stream().map(EntityType::service), Stream.of(LIVE))
                .toList();
    }

    /** Returns the files of these services and of the details of errors. */
    public static Collection<FileDescriptor> filesOf(List<ServiceDescriptor> services) {
        return withImports(Stream.concat(
                services.stream().map(ServiceDescriptor::getFile), Stream.of(ErrorDetailsProto.getDescriptor())));
    }

    /** Returns these files and all that they import, each once and before its imports. */
    static Collection<FileDescriptor> withImports(Stream<FileDescriptor> files) {
        var all = new LinkedHashMap<String, FileDescriptor>();
        files.forEach(file -> add(file, all));
        return all.values();
    }

    private static void add(FileDescriptor file, Map<String, FileDescriptor> all) {
        if (all.containsKey(file.getName())) return;
        var whole = ProcessService.forClients(file);
        all.put(file.getName(), whole);
        whole.getDependencies().forEach(each -> add(each, all));
    }
}
