package dev.parvi.core.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.persistence.EntityListing.EntityExtent;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EntitySampleTest {
    /** Returns the numbers of the selected entities. Later ones are older, and the first ones are longer than the others. */
    private static List<Integer> sample(int size, int all) {
        var sample = new EntitySample(size);
        for (var n = 0; n < all; n++) sample.add(new EntityExtent("item/" + n, n < 10 ? 100 - n : 1, 0));
        return sample.entities(extent -> -number(extent)).stream()
                .map(EntitySampleTest::number)
                .toList();
    }

    private static int number(EntityExtent extent) {
        return Integer.parseInt(extent.entity().substring("item/".length()));
    }

    @Test
    void a_sample_has_the_longest_entities_old_ones_and_others() {
        var sample = sample(30, 10_000);

        assertThat(sample).hasSize(30).doesNotHaveDuplicates();
        assertThat(sample).containsAll(IntStream.range(0, 10).boxed().toList());
        assertThat(sample.subList(10, 20)).allMatch(number -> number > 8_000);
        assertThat(sample.subList(20, 30)).anyMatch(number -> number < 5_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 100})
    void a_sample_is_as_large_as_wanted_if_there_are_so_many(int size) {
        assertThat(sample(size, 1_000)).hasSize(size).doesNotHaveDuplicates();
        assertThat(sample(size, 3)).hasSize(Math.min(size, 3));
    }
}
