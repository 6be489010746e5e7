package dev.parvi.persistence.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStoreConformance;
import dev.parvi.servers.postgres.PostgresServer;
import java.lang.reflect.InvocationTargetException;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Verifies that the conformance suite fails without fencing, and in the right tests. */
final class PostgresProofIT {
    private static final String[] NEED_THE_FENCE = {
        "a_stale_writer_is_fenced_and_stores_nothing",
        "of_two_interleaved_writers_exactly_one_stores_each_revision",
        "deleting_everything_keeps_the_head"
    };
    private static final String NEEDS_NO_FENCE = "stored_events_are_read_in_order_with_revision_writer_and_bytes";

    private final PostgresServer server = Stores.shared();

    @Test
    void a_store_without_fencing_fails() throws Exception {
        assertThat(failures((head, expected) -> true)).containsExactlyInAnyOrder(NEED_THE_FENCE);
    }

    @Test
    void the_same_run_passes_with_fencing() throws Exception {
        assertThat(failures(PostgresTables.Fence.EQUAL_HEADS)).isEmpty();
    }

    private Set<String> failures(PostgresTables.Fence fence) throws ReflectiveOperationException {
        var failures = new TreeSet<String>();
        for (var name : Stream.concat(Stream.of(NEED_THE_FENCE), Stream.of(NEEDS_NO_FENCE))
                .toList()) {
            var method = EventStoreConformance.class.getDeclaredMethod(name);
            var suite = new EventStoreConformance() {
                @Override
                protected EventStore open() {
                    return Stores.open(Stores.emptied(server, "proof"), fence);
                }
            };
            call(suite, "start");
            try {
                method.setAccessible(true);
                method.invoke(suite);
            } catch (InvocationTargetException failure) {
                failures.add(method.getName());
            } finally {
                call(suite, "stop");
            }
        }
        return failures;
    }

    private static void call(EventStoreConformance suite, String name) throws ReflectiveOperationException {
        Class<?> part = EventStoreConformance.class;
        while (Stream.of(part.getDeclaredMethods())
                .noneMatch(method -> method.getName().equals(name))) part = part.getSuperclass();
        var method = part.getDeclaredMethod(name);
        method.setAccessible(true);
        method.invoke(suite);
    }
}
