package dev.parvi.runtime.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.Field;
import com.google.protobuf.ListValue;
import com.google.protobuf.Option;
import com.google.protobuf.StringValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import dev.parvi.runtime.history.StateView.Change;
import dev.parvi.runtime.management.Json;
import org.junit.jupiter.api.Test;

class StateViewTest {
    @Test
    void values_of_maps_and_nested_messages_have_paths() {
        var before = Struct.newBuilder().putFields("a", number(1)).putFields("same", number(2));
        var after = Struct.newBuilder()
                .putFields("a", Value.newBuilder().setStringValue("x").build())
                .putFields("b", Value.newBuilder().setBoolValue(true).build())
                .putFields("same", number(2));

        assertThat(StateView.changes(before.build(), after.build()))
                .containsExactly(
                        new Change("fields[a].number_value", "1.0", ""),
                        new Change("fields[a].string_value", "", "\"x\""),
                        new Change("fields[b].bool_value", "", "true"));
    }

    @Test
    void elements_and_constants_are_identified_by_numbers_and_names() {
        var before = ListValue.newBuilder().addValues(number(1)).build();
        var after = before.toBuilder().addValues(number(2)).build();
        assertThat(StateView.changes(before, after)).containsExactly(new Change("values[1].number_value", "", "2.0"));

        var kind = Field.newBuilder().setKind(Field.Kind.TYPE_BOOL).build();
        assertThat(StateView.changes(Field.getDefaultInstance(), kind))
                .containsExactly(new Change("kind", "TYPE_UNKNOWN", "TYPE_BOOL"));
    }

    @Test
    void adding_or_removing_an_empty_message_is_a_change() {
        var list =
                Value.newBuilder().setListValue(ListValue.getDefaultInstance()).build();
        var struct =
                Value.newBuilder().setStructValue(Struct.getDefaultInstance()).build();

        assertThat(StateView.changes(list, struct))
                .containsExactly(new Change("list_value", "{}", ""), new Change("struct_value", "", "{}"));
    }

    @Test
    void zeros_are_shown_and_packed_messages_are_not() {
        var packed = Option.newBuilder().setName("n").setValue(Any.pack(StringValue.of("secret")));

        assertThat(StateView.of(packed.build()).json()).isEqualTo("{\"name\":\"n\"}");
        assertThat(StateView.of(Option.getDefaultInstance()).json()).isEqualTo("{\"name\":\"\"}");
        assertThat(StateView.changes(Option.getDefaultInstance(), packed.build()))
                .containsExactly(new Change("name", "\"\"", "\"n\""));
    }

    @Test
    void a_value_without_a_json_form_is_left_out_and_named() {
        var state = Struct.newBuilder().putFields("a", number(Double.NaN)).putFields("b", number(1));
        assertThat(Json.object(json -> StateView.of(state.build()).writeTo(json, "state")))
                .isEqualTo("{\"state\":{\"a\":null,\"b\":1.0},\"unreadable\":[{\"field\":\"a\","
                        + "\"reason\":\"is NaN or infinite, which JSON numbers cannot be\"}]}");
    }

    private static Value number(double number) {
        return Value.newBuilder().setNumberValue(number).build();
    }
}
