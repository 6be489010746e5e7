package dev.parvi.persistence;

import static dev.parvi.persistence.StoreClient.get;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventLog.Fenced;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The conformance suite with what only stores in a SQL database guarantee. */
public abstract class SqlStoreConformance extends EventStoreConformance {
    @Test
    void an_append_and_its_companions_are_stored_together_or_not_at_all() {
        assertThat(store.appendsTogether()).isTrue();
        client.append("c/steps", 0, "other", "s1");

        assertThat(get(store.append(together("c/a", 0, "w", Map.of("c/new", 0, "c/steps", 0)))))
                .isEqualTo(new Fenced(0));
        assertThat(get(store.append(together("c/a", 1, "w", Map.of("c/new", 0, "c/steps", 1)))))
                .isEqualTo(new Fenced(0));
        assertThat(Stream.of("c/a", "c/new", "c/steps").map(client::head)).containsExactly(0L, 0L, 1L);
        assertThat(get(store.entities("c/", "", 10)).entities()).hasSize(1);

        var right = together("c/a", 0, "w", Map.of("c/new", 0, "c/steps", 1));
        assertThat(get(store.append(right))).isEqualTo(new Appended(1));
        assertThat(get(store.append(right))).as("a retry").isEqualTo(new Appended(1));
        assertThat(Stream.of("c/a", "c/new", "c/steps").map(client::records))
                .containsExactly(List.of("c/a"), List.of("c/a"), List.of("s1", "c/a"));
    }

    /** The entities have different writers, and some of them share a transaction. */
    @Test
    void one_of_the_appends_that_compete_for_a_companion_is_stored() {
        for (var round = 0; round < 50; round++) {
            var logs = Map.of("race/first", round, "race/last", round);
            var prefix = "race/in" + round + "-";
            var entities = IntStream.range(0, 8).mapToObj(n -> prefix + n).toList();

            var results = entities.stream()
                    .map(entity -> store.append(together(entity, 0, entity, logs)))
                    .toList();

            assertThat(results.stream().map(StoreClient::get).filter(Appended.class::isInstance))
                    .hasSize(1);
            var stored =
                    entities.stream().filter(entity -> client.head(entity) > 0).toList();
            for (var log : logs.keySet())
                assertThat(client.records(log)).hasSize(round + 1).endsWith(stored.get(0));
            assertThat(stored).hasSize(1);
        }
    }

    /** Each record is the name of the entity. */
    private static Append together(String entity, long head, String writer, Map<String, Integer> headsOfCompanions) {
        var own = StoreClient.appendOf(entity, head, writer, entity);
        var companions = headsOfCompanions.entrySet().stream()
                .map(each -> StoreClient.appendOf(each.getKey(), each.getValue(), writer, entity))
                .toList();
        return new Append(entity, head, writer, own.records(), companions);
    }

    @Test
    void totals_are_those_of_one_moment() {
        var entities = 6_000;
        for (var from = 0; from < entities; from += 500)
            move(from, 500, 0, "y1").join();
        var isOver = new AtomicBoolean();
        var moving = CompletableFuture.runAsync(() -> {
            for (var revision = 1; !isOver.get(); revision++)
                move(entities - 5, 5, revision, revision % 2 == 0 ? "y1" : "x1").join();
        });
        try {
            for (var n = 0; n < 30; n++) assertThat(count("name")).isEqualTo(entities);
        } finally {
            isOver.set(true);
            moving.join();
        }
    }
}
