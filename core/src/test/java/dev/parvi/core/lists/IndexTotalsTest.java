package dev.parvi.core.lists;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.TextFormat;
import dev.parvi.entity.lists.OfferState;
import dev.parvi.protobuf.schema.ListIndex;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IndexTotalsTest {
    private static final Descriptor STATE = OfferState.getDescriptor();

    /** Adds the states, which are in protobuf's text format. The group comes first in the key, and the sum follows it. */
    private static IndexTotals totals(String groupBy, String sum, String... states) throws TextFormat.ParseException {
        var index = ListIndex.parse(STATE, groupBy + ", " + sum);
        var plan = new TotalsPlan(
                new ListPlan(index, List.of(), false),
                List.of(index.fields().get(1)),
                index.fields().get(0));
        var totals = new IndexTotals(plan, 2_000);
        for (var n = 0; n < states.length; n++)
            for (var key : KeyBytes.of(index, TextFormat.parse(states[n], OfferState.class)))
                totals.add("offer/" + n, key);
        return totals;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "seller | seller: 'ä b' | ä b",
                "status | status: STATUS_SOLD | STATUS_SOLD",
                "status | status: 7 | 7",
                "ends_at | ends_at {seconds: -1 nanos: 500000000} | 1969-12-31T23:59:59.500Z",
                "lasting | lasting {seconds: -1 nanos: -500000000} | -1.5s",
                "a_fixed64 | a_fixed64: 18446744073709551615 | 18446744073709551615",
                "a_uint32 | a_uint32: 4294967295 | 4294967295",
                "an_int32 | an_int32: -5 | -5",
                "a_float | a_float: -0.1 | -0.1",
                "a_bool | a_bool: true | true",
                "note | seller: 'no note' |"
            })
    void a_group_has_the_value_of_its_field(String field, String state, @Nullable String value) throws Exception {
        var group = totals(field, "price", state + " price: -3").groups().get(0);

        assertThat(group.value()).isEqualTo(value);
        assertThat(group.sums()).containsExactly(BigDecimal.valueOf(-3));
    }

    @Test
    void a_text_may_have_zeros() throws Exception {
        var totals = totals(
                "seller", "price", "seller: 'a\\0' price: 1", "seller: 'a' price: 2", "seller: '\\0\\0b' price: 4");

        assertThat(totals.groups()).extracting(IndexTotals.Total::value).containsExactly("\0\0b", "a", "a\0");
        assertThat(totals.all().sums()).containsExactly(BigDecimal.valueOf(7));
    }

    @Test
    void sums_neither_overflow_nor_round() throws Exception {
        var max = "price: " + Long.MAX_VALUE;

        assertThat(totals("seller", "price", max, max).all().sums())
                .containsExactly(new BigDecimal("18446744073709551614"));
        assertThat(totals("seller", "a_double", "a_double: 0.1", "a_double: 0.2")
                        .all()
                        .sums())
                .containsExactly(new BigDecimal("0.3"));
    }

    @Test
    void an_entity_counts_once_and_in_the_group_of_each_element() throws Exception {
        var totals = totals("tags", "price", "tags: ['a', 'b'] price: 5", "tags: 'b' price: 1");

        assertThat(totals.all().count()).isEqualTo(2);
        assertThat(totals.all().sums()).containsExactly(BigDecimal.valueOf(6));
        assertThat(totals.groups()).extracting(IndexTotals.Total::count).containsExactly(1, 2);
    }

    @ParameterizedTest
    @CsvSource({"seller, 1000000", "tags, 100000"})
    void a_scan_of_one_moment_has_a_higher_limit_unless_it_must_remember_entities(String field, int limit) {
        var list = new ListPlan(ListIndex.parse(STATE, field), List.of(), false);
        var totals = IndexTotals.ofOneMoment(new TotalsPlan(list, List.of(), null));
        for (var n = 0; n < limit; n++) totals.add(n, ByteString.EMPTY);
        assertThat(totals.all().count()).isEqualTo(limit);
        assertThatThrownBy(() -> totals.add(limit, ByteString.EMPTY)).hasMessageContaining("00,000 entries");
    }

    @Test
    void what_has_no_exact_total_is_refused_with_its_limit() {
        var distinct =
                IntStream.rangeClosed(0, 1_000).mapToObj(n -> "an_int32: " + n).toArray(String[]::new);

        assertThatThrownBy(() -> totals("an_int32", "price", distinct)).hasMessageContaining("more than 1000 values");
        assertThatThrownBy(() ->
                        totals("seller", "price", Collections.nCopies(2_001, "").toArray(String[]::new)))
                .hasMessageContaining("more than 2,000 entries");
        assertThatThrownBy(() -> totals("seller", "a_double", "a_double: nan")).hasMessageContaining("NaN in aDouble");
        assertThatThrownBy(() -> totals("seller", "price", "seller: '" + "x".repeat(401) + "'"))
                .hasMessageContaining("400 bytes");
    }
}
