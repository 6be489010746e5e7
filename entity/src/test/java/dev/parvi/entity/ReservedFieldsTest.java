package dev.parvi.entity;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.DescriptorProtos.FileOptions;
import com.google.protobuf.Struct;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.Value;
import org.junit.jupiter.api.Test;

final class ReservedFieldsTest {
    /** {@link FileOptions} has reserved the first number, and does not know the second. */
    private static final int RESERVED = 38;

    private static final int NEWER = 777;

    private static FileDescriptorSet with(int... numbers) {
        var unknown = UnknownFieldSet.newBuilder();
        for (var number : numbers)
            unknown.addField(
                    number, UnknownFieldSet.Field.newBuilder().addVarint(1).build());
        var options = FileOptions.newBuilder().setJavaPackage("kept").setUnknownFields(unknown.build());
        return FileDescriptorSet.newBuilder()
                .addFile(FileDescriptorProto.newBuilder().setOptions(options))
                .build();
    }

    @Test
    void reserved_fields_go_at_any_depth_and_those_of_a_newer_release_remain() {
        assertThat(ReservedFields.drop(with(RESERVED, NEWER))).isEqualTo(with(NEWER));
    }

    @Test
    void maps_remain() {
        var map = Struct.newBuilder()
                .putFields("a", Value.newBuilder().setStringValue("b").build())
                .build();

        assertThat(ReservedFields.drop(map)).isEqualTo(map);
    }
}
