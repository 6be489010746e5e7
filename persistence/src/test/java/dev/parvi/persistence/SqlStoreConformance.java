package dev.parvi.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The conformance suite with what only stores in a SQL database guarantee. */
public abstract class SqlStoreConformance extends EventStoreConformance {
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
