package dev.parvi.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ResultValuesTest {
    private record Line(
            String text, BigDecimal price, @Nullable Line next) {}

    private record Invoice(long cents, Instant time, DayOfWeek day, List<Line> lines, Map<String, Amount> taxes) {}

    private record Before(int cents, String id) {}

    private record Extended(
            long cents, String id, boolean isNew, @Nullable String note) {}

    private record Shortened(String id) {}

    private record Unsupported(Optional<String> id) {}

    @Test
    void a_result_is_read_as_it_was_returned() {
        var line = new Line("", new BigDecimal("1.10"), new Line("ä", BigDecimal.ONE, null));
        var tax = Amount.newBuilder().setAmount(24).build();
        var invoice = new Invoice(Long.MAX_VALUE, Instant.MAX, DayOfWeek.MONDAY, List.of(line), Map.of("vat", tax));

        for (var value : List.of(invoice, tax, "text", 1, Double.NaN, true)) {
            ResultValues.requireSupported(value.getClass());
            assertThat(readAs(value, value.getClass())).isEqualTo(value);
        }
        assertThat(readAs(null, Invoice.class)).isNull();
    }

    @Test
    void a_release_can_add_or_remove_components_and_widen_numbers() {
        assertThat(readAs(new Before(70, "c1"), Extended.class)).isEqualTo(new Extended(70, "c1", false, null));
        assertThat(readAs(new Before(70, "c1"), Shortened.class)).isEqualTo(new Shortened("c1"));
    }

    @Test
    void a_value_of_another_type_is_not_read_and_not_shown() {
        assertThatThrownBy(() -> readAs("secret", Long.class)).hasMessage("it has a value that is not a Long");
        assertThatThrownBy(() -> readAs("secret", Boolean.class)).hasMessageEndingWith("not a Boolean");
        assertThatThrownBy(() -> readAs(Amount.getDefaultInstance(), Total.class))
                .hasMessageEndingWith("not a Total");
        assertThatThrownBy(() -> readAs(new Shortened("c1"), String.class)).hasMessageEndingWith("not a String");
    }

    @Test
    void a_type_that_cannot_be_stored_is_named_before_the_step_runs() {
        assertThatThrownBy(() -> ResultValues.requireSupported(Unsupported.class))
                .hasMessageContaining("Unsupported.id is a java.util.Optional<java.lang.String>");
        for (var type : List.of(List.class, Object.class, Message.class))
            assertThatThrownBy(() -> ResultValues.requireSupported(type)).hasMessageContaining(type.getName());
    }

    private static @Nullable Object readAs(@Nullable Object value, Class<?> type) {
        return ResultValues.decode(ResultValues.encode(value), type);
    }
}
