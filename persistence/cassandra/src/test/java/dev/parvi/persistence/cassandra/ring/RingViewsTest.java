package dev.parvi.persistence.cassandra.ring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RingViewsTest {
    @Test
    void a_single_server_with_another_view_does_not_change_the_ring() {
        var views = RingViews.of(List.of(view(4), view(3), view(3)));

        assertThat(views.common()).isEqualTo(view(3));
        assertThat(views.others()).containsExactly(view(4).layout());
    }

    @Test
    void a_tie_does_not_depend_on_the_order_of_the_answers() {
        assertThat(RingViews.of(List.of(view(3), view(4)))).isEqualTo(RingViews.of(List.of(view(4), view(3))));
    }

    private static RingSource.View view(int servers) {
        var ids = IntStream.range(0, servers).mapToObj(n -> new UUID(0, n)).collect(Collectors.toSet());
        return new RingSource.View(Layout.of(new Topology("{east=3}", ids)), 0, 0, Map.of(), Set.of());
    }
}
