package dev.parvi.core.lists;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import dev.parvi.entity.lists.OfferState;
import dev.parvi.entity.lists.Place;
import dev.parvi.entity.lists.Status;
import dev.parvi.protobuf.schema.ListIndex;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class KeyBytesTest {
    private static final int PAIRS = 20_000;

    /** The kinds of values, with their order. */
    private enum Kind {
        SIGNED("price", Random::nextLong, Long::compare),
        SMALL_SIGNED("price", random -> random.nextInt(5) - 2L, Long::compare),
        INT32("an_int32", Random::nextInt, Integer::compare),
        UINT32("a_uint32", Random::nextInt, Integer::compareUnsigned),
        FIXED64("a_fixed64", Random::nextLong, Long::compareUnsigned),
        FLOAT("a_float", random -> Float.intBitsToFloat(random.nextInt()), Float::compare),
        DOUBLE("a_double", random -> Double.longBitsToDouble(random.nextLong()), Double::compare),
        BOOL("a_bool", Random::nextBoolean, Boolean::compare),
        TIME(
                "ends_at",
                random -> Timestamp.newBuilder()
                        .setSeconds(random.nextInt(5) - 2)
                        .setNanos(random.nextInt(3) * 400_000_000)
                        .build(),
                Comparator.comparing(Timestamp::getSeconds).thenComparing(Timestamp::getNanos)),
        DURATION(
                "lasting",
                random -> duration(random.nextInt(9_000) - 4_500),
                Comparator.comparing(Duration::getSeconds).thenComparing(Duration::getNanos)),
        TEXT("seller", KeyBytesTest::text, KeyBytesTest::compareCodePoints);

        private final String field;
        private final Function<Random, Object> next;
        private final Comparator<Object> order;

        @SuppressWarnings("unchecked")
        <T> Kind(String field, Function<Random, T> next, Comparator<? super T> order) {
            this.field = field;
            this.next = next::apply;
            this.order = (Comparator<Object>) (Comparator<?>) order;
        }
    }

    @ParameterizedTest
    @EnumSource
    void bytes_have_the_order_of_the_values(Kind kind) {
        var random = new Random(26);
        var field = field(kind.field).last();
        for (var n = 0; n < PAIRS; n++) {
            var one = kind.next.apply(random);
            var other = kind.next.apply(random);
            var expected = Integer.signum(kind.order.compare(one, other));
            var order = compare(KeyBytes.of(field, one), KeyBytes.of(field, other));
            if (expected != 0) assertThat(order).as(one + " and " + other).isEqualTo(expected);
            else assertThat(order == 0).as(one + " and " + other).isEqualTo(one.equals(other));
        }
    }

    @Test
    void a_longer_key_does_not_change_the_order_of_its_first_value() {
        var random = new Random(27);
        var index = ListIndex.parse(OfferState.getDescriptor(), "seller, note, price");
        for (var n = 0; n < PAIRS; n++) {
            var one = offer(random);
            var other = offer(random);
            var expected = Comparator.comparing(OfferState::getSeller, KeyBytesTest::compareCodePoints)
                    .thenComparing(OfferState::hasNote)
                    .thenComparing(OfferState::getNote, KeyBytesTest::compareCodePoints)
                    .thenComparing(OfferState::getPrice)
                    .compare(one, other);
            assertThat(compare(only(index, one), only(index, other)))
                    .as(one + " and " + other)
                    .isEqualTo(Integer.signum(expected));
        }
    }

    @Test
    void long_texts_are_sorted_by_their_start_and_remain_different() {
        var field = field("seller").last();
        var longest = "x".repeat(KeyBytes.TEXT_BYTES_MAX);
        assertThat(KeyBytes.isExact(longest)).isTrue();
        assertThat(KeyBytes.isExact(longest + "x")).isFalse();
        assertThat(KeyBytes.isExact(longest.substring(1) + "\u0000")).isFalse();
        var keys = Stream.of(longest, longest + "a", longest + "b", "y" + longest)
                .map(text -> KeyBytes.of(field, text))
                .toList();
        assertThat(keys).doesNotHaveDuplicates().allMatch(key -> key.size() < KeyBytes.TEXT_BYTES_MAX + 30);
        assertThat(compare(keys.get(0), keys.get(1))).isNegative();
        assertThat(compare(keys.get(1), keys.get(3))).isNegative();
    }

    @Test
    void minus_zero_equals_zero() {
        var field = field("a_double").last();
        assertThat(KeyBytes.of(field, -0.0)).isEqualTo(KeyBytes.of(field, 0.0));
    }

    @Test
    void an_enum_is_sorted_by_its_numbers_even_without_names() {
        var later = OfferState.newBuilder().setStatusValue(7).build();
        var index = ListIndex.parse(OfferState.getDescriptor(), "status");
        var sold = OfferState.newBuilder().setStatus(Status.STATUS_SOLD).build();
        assertThat(compare(only(index, sold), only(index, later))).isNegative();
    }

    @Test
    void missing_values_come_first_and_differ_from_default_values() {
        var index = ListIndex.parse(OfferState.getDescriptor(), "note");
        var missing = only(index, OfferState.getDefaultInstance());
        var empty = only(index, OfferState.newBuilder().setNote("").build());
        assertThat(compare(missing, empty)).isNegative();

        var inside = ListIndex.parse(OfferState.getDescriptor(), "place.city");
        assertThat(only(inside, OfferState.getDefaultInstance())).isEqualTo(missing);
        assertThat(only(
                        inside,
                        OfferState.newBuilder()
                                .setPlace(Place.getDefaultInstance())
                                .build()))
                .isEqualTo(empty);
    }

    @Test
    void a_repeated_field_has_a_key_for_each_of_its_values() {
        var index = ListIndex.parse(OfferState.getDescriptor(), "status, tags, price");
        var state = OfferState.newBuilder().addAllTags(List.of("old", "red", "old"));
        assertThat(KeyBytes.of(index, state.build())).hasSize(2);
        assertThat(KeyBytes.of(index, state.clearTags().build())).isEmpty();
    }

    private static ByteString only(ListIndex index, OfferState state) {
        assertThat(KeyBytes.of(index, state)).hasSize(1);
        return KeyBytes.of(index, state).iterator().next();
    }

    static ListIndex.Field field(String name) {
        return ListIndex.Field.of(OfferState.getDescriptor(), name);
    }

    private static int compare(ByteString one, ByteString other) {
        return Integer.signum(ByteString.unsignedLexicographicalComparator().compare(one, other));
    }

    private static OfferState offer(Random random) {
        var offer = OfferState.newBuilder().setSeller(text(random)).setPrice(random.nextInt(3) - 1);
        if (random.nextBoolean()) offer.setNote(text(random));
        return offer.build();
    }

    /** Returns a duration whose parts have the same sign, as protobuf requires. */
    private static Duration duration(int millis) {
        return Duration.newBuilder()
                .setSeconds(millis / 1_000)
                .setNanos(millis % 1_000 * 1_000_000)
                .build();
    }

    /** Short texts of few characters, so that many are equal or start with each other. */
    static String text(Random random) {
        var text = new StringBuilder();
        for (var length = random.nextInt(5); length > 0; length--)
            text.appendCodePoint(List.of(0, 1, (int) 'a', 0xFF, 0xFFFD, 0x1F41D).get(random.nextInt(6)));
        return text.toString();
    }

    /** {@link String#compareTo} has another order for characters outside of the basic plane. */
    static int compareCodePoints(String one, String other) {
        return Arrays.compare(one.codePoints().toArray(), other.codePoints().toArray());
    }
}
