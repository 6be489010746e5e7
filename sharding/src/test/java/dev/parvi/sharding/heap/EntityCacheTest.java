package dev.parvi.sharding.heap;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ListValue;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import com.google.protobuf.Value;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The heap has 200 MB, of which entities may take 100. Each has a state of about 100 kB. */
@NullMarked
final class EntityCacheTest {
    private static final long MB = 1_000_000;
    private static final Message STATE = StringValue.of("s".repeat(97_000));
    private static final List<String> IN_USE =
            IntStream.range(0, 200).mapToObj(n -> "used" + n).toList();

    private HeapReading heap = new HeapReading(0, 0, false);
    private final EntityCache cache = new EntityCache(200 * MB, () -> heap);
    private final Map<String, EntityCache.Resident> live = new HashMap<>();
    private final Queue<String> leaving = new ArrayDeque<>();

    @Test
    void random_readers_displace_no_entity_in_steady_use() {
        var random = new Random(1);
        for (var round = 0; round < 40; round++) {
            if (round > 5) assertThat(live).containsKeys(IN_USE.toArray(String[]::new));
            IN_USE.forEach(name -> use(name, false));
            for (var n = 0; n < 300; n++) use("any" + random.nextInt(32_000), false);
            assertThat(live).hasSizeLessThanOrEqualTo(1_000);
        }
    }

    @Test
    void repeated_lists_displace_no_entity_in_use() {
        IN_USE.forEach(name -> use(name, false));
        for (var round = 0; round < 5; round++) for (var n = 0; n < 2_000; n++) use("listed" + n, true);

        assertThat(live).containsKeys(IN_USE.toArray(String[]::new)).hasSizeBetween(900, 1_000);
    }

    @Test
    void a_listed_entity_stays_once_it_is_used() {
        use("a", true);
        use("a", false);
        for (var n = 0; n < 2_000; n++) use("listed" + n, true);

        assertThat(live).containsKey("a");
    }

    @Test
    void entities_leave_while_the_application_fills_the_heap_but_keep_a_tenth() {
        fill();
        collect(new HeapReading(1, 130 * MB, false));
        assertThat(live).as("after a reading with garbage").hasSizeGreaterThan(900);

        collect(new HeapReading(2, 250 * MB, true));
        assertThat(live).hasSizeBetween(180, 200);

        collect(new HeapReading(3, 16 * MB, false));
        fill();
        assertThat(live).hasSizeGreaterThan(900);
    }

    @Test
    void a_state_that_grows_makes_other_entities_leave() {
        for (var n = 0; n < 900; n++) use("filler" + n, false);
        for (var n = 0; n < 10; n++) use("filler0", false);
        var grown = requireNonNull(live.get("filler0"));

        assertThat(grown.onEvent(40)).isTrue();
        grown.measure(StringValue.of("s".repeat(20_000_000)), 0);
        stopEvicted();
        assertThat(live).containsKey("filler0").hasSizeLessThanOrEqualTo(800);
    }

    @Test
    void many_small_objects_weigh_far_more_than_their_encoding() {
        var seats = ListValue.newBuilder();
        for (var n = 0; n < 2_000; n++) seats.addValues(Value.newBuilder().setStringValue("12-34"));

        assertThat(new StateSize().of(seats.build())).isBetween(150_000L, 300_000L);
        assertThat(new StateSize().of(STATE)).isBetween(97_000L, 98_000L);
    }

    @Test
    void loads_wait_for_other_loads_but_not_for_ever() {
        var nanos = new AtomicLong();
        var gate = new LoadGate(100, nanos::get);
        gate.onLoaded("account", 60);
        for (var n = 0; n < 100; n++) gate.onLoaded("account", 1);

        assertThat(gate.enter("a", "account")).isDone();
        var second = gate.enter("b", "account");
        var third = gate.enter("c", "account");
        assertThat(second).isNotDone();
        gate.release("a");
        assertThat(second).isDone();
        assertThat(third).isNotDone();
        nanos.addAndGet(3_000_000_000L);
        gate.advance();
        assertThat(third).isDone();
    }

    @Test
    void loads_wait_for_as_long_as_evicted_entities_cannot_leave() {
        var nanos = new AtomicLong();
        var gate = new LoadGate(100, nanos::get);
        gate.onLeaving("a", 60);
        gate.onLeaving("b", 60);
        var load = gate.enter("c", "account");
        nanos.addAndGet(60_000_000_000L);
        gate.advance();

        assertThat(load).isNotDone();
        gate.release("a");
        assertThat(load).isDone();
    }

    private void fill() {
        for (var n = 0; n < 950; n++) use("filler" + n, false);
    }

    private void collect(HeapReading reading) {
        heap = reading;
        cache.advance();
        stopEvicted();
    }

    private void use(String name, boolean isScan) {
        live.computeIfAbsent(name, this::load).onUsed(isScan);
        stopEvicted();
    }

    private EntityCache.Resident load(String name) {
        var entity = cache.begin("account", name, () -> leaving.add(name));
        assertThat(entity.admitLoad()).isDone();
        entity.measure(STATE, 0);
        return entity;
    }

    private void stopEvicted() {
        while (!leaving.isEmpty()) requireNonNull(live.remove(leaving.remove())).onStopped();
    }
}
