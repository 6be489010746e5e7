package dev.parvi.http.admission;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.DoubleRange;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class RatesTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    void the_burst_of_one_second_is_followed_by_the_rate() {
        var rates = new Rates<String>(10, 160);
        for (var n = 0; n < 10; n++) assertThat(rates.take("a", 0)).isZero();

        assertThat(rates.take("a", 0)).isEqualTo(SECOND / 10);
        assertThat(rates.take("a", SECOND / 10)).isZero();
        assertThat(rates.take("a", SECOND / 10)).isPositive();
        assertThat(rates.take("b", SECOND / 10)).isZero();
    }

    @Test
    void the_queries_of_a_list_delay_the_next_request() {
        var rates = new Rates<String>(10, 160);
        assertThat(rates.take("a", 0)).isZero();
        rates.charge("a", 100, 0);

        assertThat(rates.take("a", 9 * SECOND)).isPositive();
        assertThat(rates.take("a", 10 * SECOND)).isZero();
    }

    @Test
    void rates_below_one_per_second_are_supported() {
        var rates = new Rates<String>(0.5, 160);

        assertThat(rates.take("a", 0)).isZero();
        assertThat(rates.take("a", SECOND)).isEqualTo(SECOND);
        assertThat(rates.take("a", 2 * SECOND)).isZero();
    }

    @Test
    void random_keys_use_bounded_memory() {
        var rates = new Rates<Integer>(1, 160);
        for (var n = 0; n < 100_000; n++) rates.take(n, n);

        assertThat(rates.size()).isLessThanOrEqualTo(160);
    }

    @Test
    void a_used_key_is_kept_among_random_ones() {
        var rates = new Rates<Integer>(1, 1_600);
        assertThat(rates.take(-1, 0)).isZero();
        for (var n = 0; n < 100_000; n++) {
            rates.take(n, n);
            if (n % 100 == 0) assertThat(rates.take(-1, n)).isPositive();
        }
    }

    @Property(tries = 200, seed = "1")
    void no_key_exceeds_the_rate_and_its_burst(
            @ForAll @DoubleRange(min = 2, max = 500) double perSecond,
            @ForAll @IntRange(min = 1, max = 300) int stepMillis) {
        var rates = new Rates<String>(perSecond, 160);
        var taken = 0;
        var now = 0L;
        for (var n = 0; n < 2_000; n++) {
            now += stepMillis * 1_000_000L;
            if (rates.take("a", now) == 0) taken++;
        }

        var burst = Math.max(1, perSecond);
        assertThat((double) taken).isLessThanOrEqualTo(perSecond * now / SECOND + burst + 1);
        var wanted = Math.min(2_000, perSecond * now / SECOND);
        assertThat((double) taken).isGreaterThanOrEqualTo(Math.floor(wanted * 0.98) - 1);
    }
}
