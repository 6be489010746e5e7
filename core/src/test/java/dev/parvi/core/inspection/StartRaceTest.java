package dev.parvi.core.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import dev.parvi.core.inspection.LostCommands.Missing;
import dev.parvi.core.logs.Logs;
import dev.parvi.entity.Origin;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OptionsProto;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessOptions;
import dev.parvi.protobuf.ProcessWait;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class StartRaceTest {
    private static final Origin FIRST = Origin.ofEvent("sales", 1, "sale/a");
    private static final Origin OTHER = Origin.ofEvent("sales", 1, "sale/b");

    @Test
    void a_signal_of_another_source_may_start_the_process_with_another_request_or_principal() throws Exception {
        assertThat(mayRename(FIRST, signal(OTHER, "Add", "ann", "other"))).isTrue();
        assertThat(mayRename(FIRST, signal(OTHER, "Add", "bob", "terms"))).isTrue();
        assertThat(mayRename(FIRST, signal(OTHER, "Add", "ann", "terms"))).isFalse();
        assertThat(mayRename(FIRST, signal(OTHER, "Stop", "bob", "other"))).isFalse();
    }

    @Test
    void commands_with_a_fixed_order_do_not_race() throws Exception {
        assertThat(mayRename(FIRST, signal(Origin.ofEvent("sales", 2, "sale/a"), "Add", "ann", "other")))
                .isFalse();
        assertThat(mayRename(Origin.CLIENT, signal(OTHER, "Add", "ann", "other")))
                .isFalse();
    }

    private static boolean mayRename(Origin starter, Missing signal) throws DescriptorValidationException {
        var event = ProcessEvent.newBuilder();
        event.getStartedBuilder().getRunBuilder().setValue(request("terms").toByteString());
        var start = command(starter, "Run", "ann", event.build());
        return StartRace.mayRename(start, List.of(start, signal), service());
    }

    private static Missing signal(Origin origin, String rpc, String principal, String terms) {
        var event = ProcessEvent.newBuilder();
        event.getSignalledBuilder()
                .setValue(
                        ProcessWait.newBuilder().setCall(request(terms)).build().toByteString());
        return command(origin, rpc, principal, event.build());
    }

    private static ProcessCall request(String terms) {
        return ProcessCall.newBuilder().setName(terms).build();
    }

    private static Missing command(Origin origin, String rpc, String principal, ProcessEvent event) {
        var record = EventRecord.newBuilder()
                .setType(ProcessEvent.getDescriptor().getFullName())
                .setPayload(event.toByteString())
                .setMethod(rpc)
                .setPrincipal(principal)
                .build();
        return new Missing(
                List.of(new Logs.Entry("flow/a", 1, record)), origin, LostCommands.Status.LOST, Map.of(), false);
    }

    /** Any two messages serve as requests if one contains the other. */
    private static ServiceDescriptor service() throws DescriptorValidationException {
        var run = ProcessCall.getDescriptor().getFullName();
        var signal = ProcessWait.getDescriptor().getFullName();
        var imported = ProcessCall.getDescriptor().getFile();
        var file = FileDescriptorProto.newBuilder().setName("flow.proto").addDependency(imported.getName());
        var service = file.addServiceBuilder().setName("Flow");
        service.getOptionsBuilder().setExtension(OptionsProto.process, ProcessOptions.getDefaultInstance());
        service.addMethodBuilder().setName("Run").setInputType(run).setOutputType(run);
        service.addMethodBuilder().setName("Stop").setInputType(signal).setOutputType(run);
        service.addMethodBuilder()
                .setName("Add")
                .setInputType(signal)
                .setOutputType(run)
                .getOptionsBuilder()
                .setExtension(OptionsProto.startsWith, "call");
        return FileDescriptor.buildFrom(file.build(), new FileDescriptor[] {imported})
                .getServices()
                .get(0);
    }
}
