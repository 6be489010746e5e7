package dev.parvi.entity;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class KeyFilterTest {
    private static KeyFilter withKeys(int count) {
        var filter = new KeyFilter();
        for (var n = 0; n < count; n++) filter.add(KeyFilter.hash("key-" + n));
        return filter;
    }

    private static long containedOthers(KeyFilter filter) {
        return IntStream.range(0, 100_000)
                .filter(n -> filter.mayContain("other-" + n))
                .count();
    }

    @Test
    void every_added_key_is_contained_also_after_storing_the_filter() {
        var filter = withKeys(50_000);
        var restored = new KeyFilter(filter.layers());

        assertThat(IntStream.range(0, 50_000)).allMatch(n -> filter.mayContain("key-" + n));
        assertThat(IntStream.range(0, 50_000)).allMatch(n -> restored.mayContain("key-" + n));
        assertThat(restored.layers()).isEqualTo(filter.layers());
    }

    @Test
    void few_other_keys_seem_to_be_contained() {
        assertThat(containedOthers(new KeyFilter())).isZero();
        assertThat(containedOthers(withKeys(200))).isLessThan(1_000);
        assertThat(containedOthers(withKeys(25_000))).isLessThan(6_000);
        assertThat(containedOthers(withKeys(50_000))).isLessThan(50_000);
    }

    @Test
    void the_size_is_limited() {
        var bytes =
                withKeys(100_000).layers().stream().mapToInt(ByteString::size).sum();
        assertThat(bytes).isLessThan(33_000);
    }

    /** Stored snapshots contain these positions. */
    @Test
    void the_positions_of_a_key_never_change() {
        var filter = new KeyFilter();
        filter.add(KeyFilter.hash("7f3c0a1e-5b7d-4c55-9a55-0d8d1f0e6a11"));

        assertThat(BitSet.valueOf(filter.layers().get(0).toByteArray()).stream().boxed())
                .isEqualTo(List.of(60, 373, 686, 999));
    }
}
