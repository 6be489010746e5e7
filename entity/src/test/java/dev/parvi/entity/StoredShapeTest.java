package dev.parvi.entity;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.TextFormat;
import dev.parvi.entity.util.StoredShape;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoredShapeTest {
    private static final String FILE = """
            name: "a.proto" syntax: "proto3"
            message_type { name: "Order"
              field { name: "cents" number: 1 type: TYPE_INT32 }
              field { name: "parts" number: 2 label: LABEL_REPEATED type_name: "Order" }
              field { name: "size" number: 3 type_name: "Size" } }
            enum_type { name: "Size" value { name: "SMALL" number: 0 } value { name: "LARGE" number: 1 } }
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cents: 5            | INT32              | INT64             | ''
            cents: 5            | Order              | Sale              | ''
            cents: 5            | s" number: 1       | x" number: 9      | ''
            size: LARGE         | INT32              | DOUBLE            | ''
            size: LARGE         | SMALL              | TINY              | ''
            cents: 5            | LARGE              | HUGE              | ''
            cents: 5            | INT32              | DOUBLE            | cents of Order was int32 and is now double
            parts { cents: 5 }  | INT32              | SINT32            | cents of Order was int32 and is now sint32
            cents: 5            | s" number: 1       | s" number: 9      | cents of Order has changed its number from 1 to 9
            cents: 5            | cents              | days              | days of Order has the number 1, which belongs to cents in stored messages
            size: LARGE         | E" number: 1       | E" number: 2      | LARGE of Size has changed its number from 1 to 2
            cents: 5            | SMALL              | TINY              | TINY of Size has the number 0, which belongs to SMALL in stored messages
            parts {}            | type_name: "Order" | type: TYPE_STRING | parts of Order was repeated message and is now repeated string
            """)
    void only_a_change_of_the_meaning_of_a_stored_value_is_a_fault(String text, String from, String to, String fault)
            throws Exception {
        var message = DynamicMessage.newBuilder(order(FILE));
        TextFormat.merge(text, message);

        assertThat(StoredShape.faultOf(StoredShape.of(message.build()), order(FILE.replace(from, to))))
                .isEqualTo(fault);
    }

    @Test
    void a_shape_is_small() {
        assertThat(StoredShape.of(Amount.getDefaultInstance())).isEmpty();
        assertThat(StoredShape.of(Amount.newBuilder().setAmount(1).build())).hasSizeLessThan(30);
    }

    private static Descriptor order(String file) throws Exception {
        var proto = TextFormat.parse(file, FileDescriptorProto.class);
        return FileDescriptor.buildFrom(proto, new FileDescriptor[0])
                .getMessageTypes()
                .get(0);
    }
}
