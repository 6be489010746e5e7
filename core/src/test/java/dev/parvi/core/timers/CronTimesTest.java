package dev.parvi.core.timers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.entity.LedgerCommands;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In Helsinki, 03:00 becomes 04:00 on 29 March 2026, and 04:00 becomes 03:00 on 25 October. */
class CronTimesTest {
    private static final ZoneId HELSINKI = ZoneId.of("Europe/Helsinki");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 3 * * *           | 2026-01-01 | 01-01T03:00 01-02T03:00 01-03T03:00
            */20 9 * * *        | 2026-01-01 | 01-01T09:00 01-01T09:20 01-01T09:40
            5 8-17/8 * * sat-sun| 2026-01-01 | 01-03T08:05 01-03T16:05 01-04T08:05
            0 12 ? JAN,mar 0    | 2026-01-18 | 01-18T12:00 01-25T12:00 03-01T12:00
            0 12 13 * FRI       | 2026-01-05 | 01-09T12:00 01-13T12:00 01-16T12:00
            0 9 * * SUN-SUN     | 2026-01-01 | 01-04T09:00 01-11T09:00 01-18T09:00
            */60 * * * *        | 2026-01-01 | 01-01T03:00 01-01T04:00 01-01T05:00
            5 */24 * * *        | 2026-01-01 | 01-02T00:05 01-03T00:05 01-04T00:05
            @Daily              | 2026-01-01 | 01-02T00:00 01-03T00:00 01-04T00:00
            @monthly            | 2026-01-01 | 02-01T00:00 03-01T00:00 04-01T00:00
            0 12 L * *          | 2026-01-01 | 01-31T12:00 02-28T12:00 03-31T12:00
            30 3 * * *          | 2026-03-28 | 03-28T03:30 03-29T04:30 03-30T03:30
            30 3,4 29,30 * *    | 2026-03-29 | 03-29T04:30 03-30T03:30 03-30T04:30
            30 3 * * *          | 2026-10-24 | 10-24T03:30 10-25T03:30 10-26T03:30
            30 * * * *          | 2026-10-25 | 10-25T03:30 10-25T03:30b 10-25T04:30
            """)
    void each_time_has_its_own_key(String cron, String day, String expected) {
        var times = CronTimes.of(cron, HELSINKI);
        var first = times.after(Instant.parse(day + "T00:00:00Z"));
        var command = LedgerCommands.command("a", "Add", 1, "key").withNotBefore(first);

        var keys = Stream.iterate(first, times::after)
                .limit(3)
                .map(time -> times.latest(command, time.plusSeconds(59)).idempotencyKey());

        assertThat(keys.map(key -> key.replace("key@2026-", ""))).isEqualTo(List.of(expected.split(" ")));
    }

    @Test
    void a_leap_day_is_found_across_a_century() {
        assertThat(CronTimes.of("0 2 29 2 *", HELSINKI).after(Instant.parse("2096-03-01T00:00:00Z")))
                .isEqualTo("2104-02-29T00:00:00Z");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 0 3 * * *   | five fields
            ''            | five fields
            60 * * * *    | the minute "60"
            */0 * * * *   | the minute "*/0"
            */90 * * * *  | the minute "*/90"
            @reboot       | five fields
            0 22-2 * * *  | the hour "22-2"
            0 0 1, * *    | the day of the month "1,"
            0 0 * JUNE *  | the month "JUNE"
            0 0 * * 8     | the day of the week "8"
            0 0 30 FEB *  | no day that exists
            """)
    void a_mistake_is_named(String cron, String message) {
        assertThatThrownBy(() -> CronTimes.of(cron, HELSINKI).after(Instant.EPOCH))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }
}
