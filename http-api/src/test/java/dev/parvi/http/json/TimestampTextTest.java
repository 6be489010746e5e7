package dev.parvi.http.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import dev.parvi.http.json.ScalarText.BadValue;
import java.text.ParseException;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the results to those of protobuf. */
@Tag("unit")
class TimestampTextTest {
    private static final int MANY = 100_000;
    private static final String MUTATIONS = "0123456789-:.TtZz+ /\u0661\u00e9";

    private final Random random = new Random(4711);

    @Test
    void every_time_is_written_and_read_as_protobuf_does() {
        for (var n = 0; n < MANY; n++) {
            var time = anyTime();
            var text = Timestamps.toString(time);
            assertThat(TimestampText.print(time)).isEqualTo(text);
            assertThat(read(text)).as(text).isEqualTo(time);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0001-01-01T00:00:00Z",
                "9999-12-31T23:59:59.999999999Z",
                "1969-12-31T23:59:59.999Z",
                "2024-02-29T00:00:00Z",
                "2026-07-01T09:30:00.1Z",
                "2026-07-01T09:30:00.123456789Z",
                "2026-07-01T09:30:00+05:30",
                "2026-07-01T09:30:00.5-08:00",
                "2026-07-01T00:00:00-00:00",
                "0001-01-01T01:00:00+01:00"
            })
    void every_form_of_rfc_3339_is_read_as_protobuf_reads_it(String text) throws ParseException {
        assertThat(read(text)).isEqualTo(Timestamps.parse(text));
        assertThat(read(text.toLowerCase(Locale.ROOT))).isEqualTo(Timestamps.parse(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "Z",
                "2026-07-01T09:30:00",
                "2026-07-01T09:30:00.Z",
                "2026-07-01T09:30:00.1234567890Z",
                "2026-07-01T09:30:00.12x4Z",
                "2026-07-01T09:30:00,5Z",
                "2026-07-01T09:30:00pmZ",
                "2026-07-01T09:30:00+0200",
                "2026-07-01T09:30:00+25:00",
                "2026-07-01T09:30Z",
                "2026-25-12T08:00:00Z",
                "2026-02-30T08:00:00+01:00",
                "26-07-01T08:00:00Z",
                "+2026-07-01T09:30:00Z",
                "0001-01-01T00:00:00+01:00",
                "9999-12-31T23:59:59-01:00",
                "2026-07-01T24:00:00Z",
                "2026-07-01T09:60:00Z",
                "2026-07-01T09:30:60Z",
                "2026-02-29T09:30:00Z",
                "2026-00-01T09:30:00Z",
                "2026-13-01T09:30:00Z",
                "0000-01-01T00:00:00Z",
                "12026-07-01T09:30:00Z",
                "2026-07-01 09:30:00Z",
                "\u0662\u0660\u0662\u0666-07-01T09:30:00Z"
            })
    void an_invalid_time_is_refused_with_its_text(String text) {
        assertThatThrownBy(() -> read(text)).isInstanceOf(BadValue.class).hasMessageContaining(text);
    }

    @Test
    void garbled_text_is_read_as_protobuf_reads_it() throws ParseException {
        for (var n = 0; n < MANY; n++) {
            var text = new StringBuilder(Timestamps.toString(anyTime()));
            for (var mutation = random.nextInt(3); mutation >= 0; mutation--)
                text.setCharAt(random.nextInt(text.length()), MUTATIONS.charAt(random.nextInt(MUTATIONS.length())));
            Timestamp time;
            try {
                time = read(text.toString());
            } catch (BadValue noTime) {
                continue;
            }
            var upperCase = text.toString().toUpperCase(Locale.ROOT);
            assertThat(time).as(upperCase).isEqualTo(Timestamps.parse(upperCase));
        }
    }

    @Test
    void invalid_times_are_refused_by_protobuf() {
        assertThat(TimestampText.print(Timestamp.newBuilder().setNanos(-1).build()))
                .isNull();
        assertThat(TimestampText.print(
                        Timestamp.newBuilder().setNanos(1_000_000_000).build()))
                .isNull();
        assertThat(TimestampText.print(Timestamp.newBuilder()
                        .setSeconds(Timestamps.MAX_VALUE.getSeconds() + 1)
                        .build()))
                .isNull();
        assertThat(TimestampText.print(Timestamp.newBuilder()
                        .setSeconds(Timestamps.MIN_VALUE.getSeconds() - 1)
                        .build()))
                .isNull();
        assertThat(TimestampText.print(Duration.getDefaultInstance())).isNull();
    }

    private static Timestamp read(String text) {
        var builder = Timestamp.newBuilder();
        TimestampText.read(text, builder);
        return builder.build();
    }

    private Timestamp anyTime() {
        var nanos = random.nextInt(1_000_000_000);
        return Timestamp.newBuilder()
                .setSeconds(random.nextLong(Timestamps.MIN_VALUE.getSeconds(), Timestamps.MAX_VALUE.getSeconds() + 1))
                .setNanos(
                        switch (random.nextInt(4)) {
                            case 0 -> 0;
                            case 1 -> nanos / 1_000_000 * 1_000_000;
                            case 2 -> nanos / 1_000 * 1_000;
                            default -> nanos;
                        })
                .build();
    }
}
