package dev.parvi.persistence.cassandra.history;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RecentEntitiesTest {
    private final RecentEntities<Integer> recent = new RecentEntities<>(2);

    @Test
    void a_busy_type_displaces_only_its_own_entities_that_were_not_used() {
        recent.put("order/a/b", 1);
        recent.put("account/used", 2);
        for (var n = 0; n < 10; n++) {
            recent.put("account/" + n + "/x", n);
            assertThat(recent.get("account/used")).isEqualTo(2);
        }
        assertThat(recent.get("order/a/b")).isOne();
        assertThat(recent.size()).isEqualTo(3);
    }

    @Test
    void ids_without_types_take_bounded_memory() {
        for (var n = 0; n < 10_000; n++) recent.put(n + "/actor", n);
        assertThat(recent.size()).isEqualTo(1_002);
        assertThat(recent.get("9999/actor")).isEqualTo(9_999);
        recent.remove("9999/actor");
        assertThat(recent.get("9999/actor")).isNull();
    }
}
