package dev.parvi.entity.results;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.TextFormat;
import com.google.protobuf.Value;
import dev.parvi.entity.Amount;
import dev.parvi.entity.Total;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.Period;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Currency;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ResultValuesTest {
    private record Line(
            String text, BigDecimal price, @Nullable Line next) {}

    private record Invoice(long cents, Instant time, DayOfWeek day, List<Line> lines, Map<String, Amount> taxes) {}

    private record Before(int cents, String id) {}

    private record Extended(
            long cents, String id, boolean isNew, @Nullable String note) {}

    private record AllBefore(Map<String, List<Before>> all) {}

    private record AllExtended(Map<String, List<Extended>> all) {}

    private record Shortened(String id) {}

    private record Unsupported(Optional<String> id) {}

    private sealed interface Payment {}

    private record Paid(String id) implements Payment {}

    private record Declined(String id) implements Payment {}

    private record Payments(List<Payment> all, Set<Float> scores, ZoneId zone) {}

    private record Listed(List<String> all) {}

    private record Mapped(Map<String, String> all) {}

    private record Unique(Set<String> all) {}

    private record Amounts(List<Amount> all) {}

    private record Untyped(Object all) {}

    private static final Amount TAX = Amount.newBuilder().setAmount(24).build();
    private static final ZonedDateTime TIME = ZonedDateTime.parse("2026-03-01T10:15+01:00[Europe/Berlin]");
    private static final List<Object> SCALARS = List.of(
            (byte) 1,
            (short) 2,
            0.1f,
            BigInteger.TEN.pow(30),
            BigDecimal.TEN,
            new UUID(1, 2),
            URI.create("a:b"),
            Currency.getInstance("EUR"),
            TIME,
            TIME.toInstant(),
            TIME.toOffsetDateTime(),
            TIME.toLocalDateTime(),
            TIME.toLocalDate(),
            TIME.toLocalTime(),
            TIME.toOffsetDateTime().toOffsetTime(),
            YearMonth.from(TIME),
            Duration.ofHours(1),
            Period.ofDays(1));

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
    void a_new_primitive_is_reported_at_any_depth() {
        var stored = ResultValues.encode(new AllBefore(Map.of("a", List.of(new Before(70, "c1")))));
        var advice = new ArrayList<String>();
        ResultValues.decode(stored, AllBefore.class, advice::add);
        ResultValues.decode(stored, AllExtended.class, advice::add);
        assertThat(advice)
                .containsExactly(
                        "was stored without Extended.isNew, so the code reads false; declare it as Boolean, and handle null");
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

    @Test
    void ordinary_types_are_stored() {
        var payments =
                new Payments(List.of(new Paid("a"), new Declined("a"), new Paid("b")), Set.of(1f, 2f), TIME.getZone());
        Stream.concat(SCALARS.stream(), Stream.of(payments, new Listed(List.of()), new Mapped(Map.of())))
                .forEach(value -> {
                    ResultValues.requireSupported(value.getClass());
                    assertThat(readAs(value, value.getClass())).isEqualTo(value);
                });
        assertThatThrownBy(() -> ResultValues.requireSupported(Thread.class))
                .hasMessageContainingAll("LocalTime", "@JvmRecord");
    }

    @Test
    void no_value_is_invented() {
        Map.<Object, Class<?>>of(
                        true,
                        String.class,
                        "7",
                        Long.class,
                        Long.MAX_VALUE,
                        Double.class,
                        0.1,
                        Float.class,
                        new Listed(List.of("a", "b")),
                        Mapped.class,
                        new Mapped(Map.of("a", "b")),
                        Listed.class,
                        new Listed(List.of("a", "a")),
                        Unique.class,
                        new Untyped(TAX),
                        Listed.class,
                        new Declined("a"),
                        Paid.class,
                        new Shortened("a"),
                        Payment.class)
                .forEach((value, type) -> assertThatThrownBy(() -> readAs(value, type), "%s", value)
                        .isInstanceOf(IllegalArgumentException.class));
    }

    @Test
    void a_message_with_a_retyped_field_does_not_fit() throws Exception {
        var now = Amount.getDescriptor();
        var file = now.getFile().toProto().toBuilder();
        file.getMessageTypeBuilder(now.getIndex()).getFieldBuilder(0).setType(FieldDescriptorProto.Type.TYPE_DOUBLE);
        var before = FileDescriptor.buildFrom(
                        file.build(), now.getFile().getDependencies().toArray(FileDescriptor[]::new))
                .findMessageTypeByName("Amount");
        var empty = DynamicMessage.getDefaultInstance(before);
        var stored = new Untyped(List.of(
                empty,
                empty.toBuilder().setField(before.getFields().get(0), 1.5).build()));

        assertThatThrownBy(() -> readAs(stored, Amounts.class)).hasMessageContainingAll("amount of", "was double");
        var released = DiscardUnknownFieldsParser.wrap(Value.parser()).parseFrom(ResultValues.encodeResult(stored));
        assertThatThrownBy(() -> ResultValues.decode(released, Amounts.class))
                .hasMessageContainingAll("amount of", "another type");
    }

    @Test
    void the_released_form_only_gains_a_few_unknown_fields() throws Exception {
        var result = new Amounts(Collections.nCopies(100, TAX));
        var element = "values { list_value { values { string_value: '"
                + Amount.getDescriptor().getFullName() + "' } values { string_value: 'CBg=' } } }";
        var released = TextFormat.parse(
                "struct_value { fields { key: 'all' value { list_value {" + element.repeat(100) + "} } } }",
                Value.class);
        var stored = ResultValues.encodeResult(result);

        assertThat(DiscardUnknownFieldsParser.wrap(Value.parser()).parseFrom(stored))
                .isEqualTo(released);
        assertThat(stored.size()).isLessThan(released.getSerializedSize() + 60);
        assertThat(ResultValues.decode(released, Amounts.class)).isEqualTo(result);
    }

    @Test
    void the_digest_of_an_input_never_changes() {
        assertThat(digest(List.of("tür", 7, 1.5, true, DayOfWeek.MONDAY, TAX, Set.of("b", "a"), new Paid("c1"))))
                .isEqualTo("1ac5224c00922a41da30147fb1a8e847");
        assertThat(digest(SCALARS)).isEqualTo("da770773e19ecf91e478b422bf5bc11b");
    }

    @Test
    void a_digest_depends_only_on_the_value() {
        var any = Value.getDefaultInstance();
        assertThat(digest(7)).isEqualTo(digest(7L));
        assertThat(digest(new Listed(List.of("a")))).isEqualTo(digest(new Untyped(List.of("a"))));
        assertThat(digest(new LinkedHashSet<>(List.of(1, 2)))).isEqualTo(digest(new LinkedHashSet<>(List.of(2, 1))));
        assertThat(digest(Struct.newBuilder()
                        .putFields("a", any)
                        .putFields("b", any)
                        .build()))
                .isEqualTo(digest(Struct.newBuilder()
                        .putFields("b", any)
                        .putFields("a", any)
                        .build()));
        assertThat(Stream.of(
                                7,
                                "7",
                                "?",
                                String.valueOf(Character.MIN_SURROGATE),
                                List.of("a", "b"),
                                List.of("b", "a"),
                                List.of("ab"),
                                Map.of("a", "b"),
                                new Paid("a"),
                                new Declined("a"))
                        .map(ResultValuesTest::digest))
                .doesNotHaveDuplicates();
        assertThatThrownBy(() -> digest(List.of(new Object())))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("@JvmRecord");
    }

    private static String digest(Object input) {
        return HexFormat.of().formatHex(ResultValues.digestOf(input).toByteArray());
    }

    private static @Nullable Object readAs(@Nullable Object value, Class<?> type) {
        return ResultValues.decode(ResultValues.encode(value), type);
    }
}
