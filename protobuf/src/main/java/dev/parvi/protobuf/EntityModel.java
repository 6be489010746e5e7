package dev.parvi.protobuf;

import com.google.protobuf.DescriptorProtos.MethodOptions.IdempotencyLevel;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import dev.parvi.protobuf.schema.AlarmField;
import dev.parvi.protobuf.schema.ProcessService;
import dev.parvi.transcoding.HttpRules;
import org.jspecify.annotations.Nullable;

/** A valid entity service. */
record EntityModel(
        ServiceDescriptor service,
        String typeName,
        Descriptor state,
        Descriptor event,
        OneofDescriptor cases,
        @Nullable Descriptor memory) {

    String javaPackage() {
        return ProtocNames.packageOf(service.getFile());
    }

    String entityClass() {
        return Part.ENTITY.classesOf(service).get(0);
    }

    String clientClass() {
        return Part.ENTITY.classesOf(service).get(1);
    }

    String consumerClass() {
        return Part.CONSUMER.classesOf(service).get(0);
    }

    String httpClientClass() {
        return Part.HTTP_CLIENT.classesOf(service).get(0);
    }

    String processClass() {
        return Part.ENTITY.classesOf(service).get(2);
    }

    boolean isProcess() {
        return ProcessService.isProcess(service);
    }

    static boolean isRun(MethodDescriptor method) {
        return ProcessService.isProcess(method.getService()) && method.getName().equals(ProcessService.RUN);
    }

    /** Returns whether clients get a method without a request for the rpc. */
    static boolean hasNoRequest(MethodDescriptor method) {
        return ProcessService.isProcess(method.getService())
                && !isRun(method)
                && !ProcessService.isSignal(method.getName());
    }

    boolean isDeletable() {
        return service.getOptions().getExtension(OptionsProto.entity).getDeletable();
    }

    static boolean isQuery(MethodDescriptor method) {
        return method.getOptions().getIdempotencyLevel() == IdempotencyLevel.NO_SIDE_EFFECTS;
    }

    static boolean isNote(MethodDescriptor method) {
        return method.getOptions().getExtension(OptionsProto.note);
    }

    /** Returns the term for the rpc in generated names and comments. */
    static String kindOf(MethodDescriptor method) {
        return isQuery(method) ? "query" : isNote(method) ? "note" : "command";
    }

    boolean hasAlarm() {
        return AlarmField.of(service, state).isPresent();
    }

    /** Returns the custom paths of a method. */
    static HttpRules rulesOf(MethodDescriptor method) {
        var options = method.getService().getOptions().getExtension(OptionsProto.entity);
        return HttpRules.of(method, options.getIdVariable(), isQuery(method));
    }

    static String methodOf(MethodDescriptor method) {
        return Names.toMethod(method.getName());
    }

    static String methodOf(FieldDescriptor eventCase) {
        return Names.toMethod(eventCase.getName());
    }
}
