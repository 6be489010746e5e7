package dev.parvi.core.lists;

import static dev.parvi.core.lists.KeyBytesTest.field;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.parvi.core.lists.ListFilter.Operator;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.lists.OfferProto;
import dev.parvi.entity.lists.OfferState;
import dev.parvi.entity.lists.Place;
import dev.parvi.entity.lists.Status;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ListPlanTest {
    private static final EntityType<OfferState, OfferState> TYPE = EntityType.of(
            "offer",
            OfferProto.getDescriptor().findServiceByName("Offers"),
            OfferState.getDefaultInstance(),
            OfferState.getDefaultInstance(),
            List.of());
    private static final List<OfferState> OFFERS = offers();

    @Test
    void a_list_has_the_entities_with_equal_values() {
        var some = OFFERS.get(0).getSeller();
        assertList(plan(null, equal("seller", some)), offer -> offer.getSeller().equals(some));
        assertList(
                plan(null, equal("seller", some, "nobody", some + "a")),
                offer -> List.of(some, some + "a").contains(offer.getSeller()));
        assertList(plan(null, equal("place.city", "")), OfferState::hasPlace);
        assertList(
                plan(null, equal("tags", "red")), offer -> offer.getTagsList().contains("red"));
        assertList(
                plan(null, equal("seller", some), equal("status", open(), sold())),
                offer -> offer.getSeller().equals(some) && offer.getStatusValue() > 0);
    }

    @Test
    void a_list_has_the_entities_in_a_range() {
        for (var some : OFFERS.subList(0, 30)) {
            var text = some.getNote();
            assertNotes(Operator.FROM, text, note -> KeyBytesTest.compareCodePoints(note, text) >= 0);
            assertNotes(Operator.AFTER, text, note -> KeyBytesTest.compareCodePoints(note, text) > 0);
            assertNotes(Operator.TO, text, note -> KeyBytesTest.compareCodePoints(note, text) <= 0);
            assertNotes(Operator.BEFORE, text, note -> KeyBytesTest.compareCodePoints(note, text) < 0);
            assertNotes(Operator.STARTS_WITH, text, note -> note.startsWith(text));
        }
    }

    private static void assertNotes(Operator operator, String text, Predicate<String> expected) {
        assertList(
                plan(null, new ListFilter(field("note"), operator, List.of(text))),
                offer -> offer.hasNote() && expected.test(offer.getNote()));
    }

    @Test
    void infinity_is_in_an_open_range_and_nan_is_in_none() {
        var range = plan(null, filter("a_double", Operator.FROM, 1.0)).ranges().get(0);
        var order = ByteString.unsignedLexicographicalComparator();
        var field = field("a_double").last();

        assertThat(order.compare(KeyBytes.of(field, Double.POSITIVE_INFINITY), range.to()))
                .isNegative();
        assertThat(order.compare(KeyBytes.of(field, Double.NaN), range.to())).isPositive();
        assertThatThrownBy(() -> plan(null, filter("a_double", Operator.TO, Double.NaN)))
                .hasMessageContaining("NaN");
    }

    @Test
    void ranges_combine_with_equal_values_and_an_order() {
        assertList(
                plan(
                        "-price",
                        equal("status", open(), sold()),
                        equal("seller", "", "a"),
                        filter("price", Operator.AFTER, -2L),
                        filter("price", Operator.TO, 1L)),
                offer -> offer.getStatusValue() > 0
                        && List.of("", "a").contains(offer.getSeller())
                        && offer.getPrice() > -2
                        && offer.getPrice() <= 1,
                Comparator.comparing(OfferState::getPrice).reversed());
        assertList(
                plan("ends_at", equal("seller", "")),
                offer -> offer.getSeller().isEmpty(),
                Comparator.comparing(offer -> offer.getEndsAt().getSeconds()));
        assertList(
                plan("-seller", equal("seller", "a", "")),
                offer -> List.of("", "a").contains(offer.getSeller()),
                Comparator.comparing(OfferState::getSeller).reversed());
        assertList(
                plan("seller"),
                offer -> true,
                Comparator.comparing(OfferState::getSeller, KeyBytesTest::compareCodePoints));
    }

    @Test
    void an_order_shows_missing_values_first() {
        var notes = list(plan("note")).stream().map(OfferState::hasNote).toList();
        assertThat(notes).hasSameSizeAs(OFFERS).isSorted();
    }

    @Test
    void an_empty_range_has_nothing() {
        assertThat(list(plan(
                        null,
                        equal("seller", "a"),
                        filter("ends_at", Operator.FROM, time(5)),
                        filter("ends_at", Operator.BEFORE, time(1)))))
                .isEmpty();
    }

    @Test
    void long_texts_are_found_but_have_no_ranges() {
        var text = "x".repeat(KeyBytes.TEXT_BYTES_MAX + 1);
        var plan = plan(null, equal("seller", text));
        assertThat(contains(plan, OfferState.newBuilder().setSeller(text).build()))
                .isTrue();
        assertThat(contains(plan, OfferState.newBuilder().setSeller(text + "x").build()))
                .isFalse();
        assertRejected("seller", "too long for a range", null, filter("seller", Operator.FROM, text));
        var start = plan(null, filter("seller", Operator.STARTS_WITH, text.substring(1)));
        assertThat(contains(start, OfferState.newBuilder().setSeller(text).build()))
                .isTrue();
    }

    @Test
    void a_list_without_an_index_names_the_missing_line() {
        assertRejected(
                "price",
                "add option (parvi.v1.index) = \"price\"; to the message OfferState",
                null,
                filter("price", Operator.TO, 1L));
        assertRejected("sizes", "add option (parvi.v1.index) = \"sizes, seller\"; to", "seller", equal("sizes", 1));
        assertRejected("phone", "no index can answer this: the field \"phone\" is private", null, equal("phone", "1"));
        // An index with a repeated field has no entry for an entity without elements.
        assertRejected("tags", "is repeated, and has therefore no order and no range", "tags");
    }

    @Test
    void contradictory_conditions_are_refused() {
        assertRejected("seller", "is there twice", null, equal("seller", "a"), equal("seller", "b"));
        assertRejected(
                "seller", "has a value and a range", null, equal("seller", "a"), filter("seller", Operator.TO, "b"));
        assertRejected(
                "endsAt",
                "has a range, but seller determines the order: this must be the same field",
                "seller",
                filter("ends_at", Operator.TO, time(1)));
        assertRejected(
                "endsAt",
                "has a range, but seller has one too",
                null,
                filter("seller", Operator.TO, "b"),
                filter("ends_at", Operator.TO, time(1)));
        assertRejected("price", "is not a text", null, filter("price", Operator.STARTS_WITH, 1L));
        var many = IntStream.range(0, 51).mapToObj(Integer::toString).toArray();
        assertRejected("seller", "has too many values", null, equal("seller", many));
        assertRejected("seller", "has too many values", "seller", equal("seller", many));
        assertThatThrownBy(() -> plan(null)).isInstanceOf(IllegalArgumentException.class);
    }

    private static void assertRejected(String field, String why, @Nullable String orderBy, ListFilter... filters) {
        var rejection = catchThrowableOfType(Rejection.class, () -> plan(orderBy, filters));
        assertThat(rejection.message()).contains(why);
        assertThat(rejection.field()).isEqualTo(field);
    }

    private static void assertList(ListPlan plan, Predicate<OfferState> expected) {
        assertThat(list(plan))
                .as(plan.toString())
                .containsExactlyInAnyOrderElementsOf(
                        OFFERS.stream().filter(expected).toList());
    }

    private static void assertList(ListPlan plan, Predicate<OfferState> expected, Comparator<OfferState> order) {
        assertList(plan, expected);
        assertThat(list(plan)).isSortedAccordingTo(order);
    }

    /** Returns what a store returns for the plan. */
    private static List<OfferState> list(ListPlan plan) {
        record Row(ByteString key, OfferState offer) {}
        var rows = new ArrayList<Row>();
        for (var range : plan.ranges())
            for (var offer : OFFERS)
                for (var key : KeyBytes.of(plan.index(), offer))
                    if (isIn(range, key))
                        rows.add(new Row(key.substring(range.prefix().size()), offer));
        rows.sort(Comparator.comparing(Row::key, ByteString.unsignedLexicographicalComparator()));
        if (plan.isDescending()) Collections.reverse(rows);
        return rows.stream().map(Row::offer).toList();
    }

    private static boolean contains(ListPlan plan, OfferState offer) {
        return KeyBytes.of(plan.index(), offer).stream()
                .anyMatch(key -> plan.ranges().stream().anyMatch(range -> isIn(range, key)));
    }

    private static boolean isIn(ListRange range, ByteString key) {
        var order = ByteString.unsignedLexicographicalComparator();
        return order.compare(key, range.from()) >= 0 && order.compare(key, range.to()) < 0;
    }

    /** @param orderBy the name of a field, with a minus for the descending order */
    private static ListPlan plan(@Nullable String orderBy, ListFilter... filters) {
        var isDescending = orderBy != null && orderBy.startsWith("-");
        var order = orderBy == null ? null : field(isDescending ? orderBy.substring(1) : orderBy);
        return ListPlan.of(TYPE, Arrays.asList(filters), order, isDescending);
    }

    private static ListFilter equal(String field, Object... values) {
        return new ListFilter(field(field), Operator.EQUAL, List.of(values));
    }

    private static ListFilter filter(String field, Operator operator, Object value) {
        return new ListFilter(field(field), operator, List.of(value));
    }

    private static Object open() {
        return Status.STATUS_OPEN.getValueDescriptor();
    }

    private static Object sold() {
        return Status.STATUS_SOLD.getValueDescriptor();
    }

    private static Timestamp time(long seconds) {
        return Timestamp.newBuilder().setSeconds(seconds).build();
    }

    private static List<OfferState> offers() {
        var random = new Random(28);
        return Stream.generate(() -> {
                    var offer = OfferState.newBuilder()
                            .setSeller(random.nextBoolean() ? "" : KeyBytesTest.text(random))
                            .setEndsAt(time(random.nextInt(9)))
                            .setStatusValue(random.nextInt(3))
                            .setPrice(random.nextInt(6) - 3);
                    if (random.nextBoolean()) offer.setNote(KeyBytesTest.text(random));
                    if (random.nextBoolean()) offer.setPlace(Place.getDefaultInstance());
                    for (var n = random.nextInt(3); n > 0; n--) offer.addTags(n == 1 ? "red" : "old");
                    return offer.build();
                })
                .limit(400)
                .toList();
    }
}
