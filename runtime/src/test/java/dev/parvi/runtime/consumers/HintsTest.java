package dev.parvi.runtime.consumers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import dev.parvi.core.logs.Logs;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.WorkerHint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Cluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the way of hints within a node and between two. */
class HintsTest {
    private static final Map<String, String> TYPES = Map.of("mail", "order", "stock", "order", "audit", "account");

    private final List<ActorSystem> systems = new ArrayList<>();
    private final List<WorkerHint> here = new CopyOnWriteArrayList<>();
    private final List<WorkerHint> there = new CopyOnWriteArrayList<>();

    /** The hints of all nodes, with their events. */
    private final List<WorkerHint> whole = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        systems.forEach(ActorSystem::terminate);
        systems.forEach(
                system -> system.getWhenTerminated().toCompletableFuture().join());
    }

    @Test
    void each_worker_of_the_entity_gets_a_hint_on_its_node() {
        try (var sender = start(here);
                var receiver = start(there)) {
            sender.route("mail/2", addressOf(0));
            sender.route("stock/2", addressOf(1));
            sender.route("stock/1", addressOf(1));
            sender.route("audit/2", addressOf(1));

            sender.onStored("order", event("order/2", 7, 100));
            receiver.onStored("product", event("product/2", 1, 100));

            await().atMost(Duration.ofMinutes(1)).until(() -> !here.isEmpty() && !there.isEmpty());
            assertThat(here).containsExactly(hint("mail/2", Map.of("order/2", 7L)));
            assertThat(there).containsExactly(hint("stock/2", Map.of("order/2", 7L)));
        }
    }

    @Test
    void a_divided_worker_gets_no_hints_and_the_part_of_the_entity_does() {
        try (var hints = start(here)) {
            for (var worker : List.of("mail/2", "mail/12", "mail/13", "stock/2")) hints.route(worker, addressOf(0));
            hints.forget("mail/2");

            hints.onStored("order", event("order/2", 7, 100));

            await().atMost(Duration.ofMinutes(1)).until(() -> here.size() >= 2);
            var revisions = Map.of("order/2", 7L);
            assertThat(here).containsExactlyInAnyOrder(hint("stock/2", revisions), hint("mail/12", revisions));
        }
    }

    @Test
    void many_events_share_a_hint_and_one_follows_the_last() {
        try (var hints = start(here)) {
            hints.route("audit/0", addressOf(0));
            var events = 1_000_000;
            for (var n = 0; n < events; n++) hints.onStored("account", event("account/0", n, 100));
            hints.onStored("account", event("account/0", events, 100));

            await().atMost(Duration.ofMinutes(1))
                    .until(() -> here.contains(hint("audit/0", Map.of("account/0", (long) events))));
            assertThat(here).hasSizeLessThan(events / 100);
        }
    }

    @Test
    void a_hint_of_many_entities_stays_small() {
        try (var hints = start(here)) {
            hints.route("audit/0", addressOf(0));
            for (var n = 0; n < 1_000_000; n++) hints.onStored("account", event("account/" + n + "0", 1, 100));

            await().atMost(Duration.ofMinutes(1)).until(() -> !here.isEmpty());
            assertThat(whole).allMatch(hint -> hint.getSerializedSize() < 64 << 10);
        }
    }

    @Test
    void a_node_gets_a_small_event_once_and_a_large_one_not_at_all() {
        try (var hints = start(here)) {
            for (var worker : List.of("mail/2", "stock/2")) hints.route(worker, addressOf(0));

            hints.onStored("order", event("order/2", 7, 100));
            hints.onStored("order", event("order/2", 8, 10_000));

            var last = Map.of("order/2", 8L);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> here.containsAll(List.of(hint("mail/2", last), hint("stock/2", last))));
            assertThat(whole.get(0).getEventsList())
                    .map(each -> new Logs.Entry(each.getEntity(), each.getRevision(), each.getEvent()))
                    .containsExactly(event("order/2", 7, 100));
            assertThat(whole).flatMap(WorkerHint::getEventsList).hasSize(1);
        }
    }

    private static Logs.Entry event(String entity, long revision, int bytes) {
        return new Logs.Entry(
                entity,
                revision,
                EventRecord.newBuilder()
                        .setPayload(ByteString.copyFrom(new byte[bytes]))
                        .build());
    }

    private static WorkerHint hint(String worker, Map<String, Long> revisions) {
        return WorkerHint.newBuilder()
                .setWorker(worker)
                .putAllRevisions(revisions)
                .build();
    }

    private Hints start(List<WorkerHint> received) {
        var system = ActorSystem.create("hints", ConfigFactory.parseString("""
                pekko.actor.provider = cluster
                pekko.cluster.jmx.enabled = off
                pekko.loglevel = ERROR
                pekko.remote.artery { canonical { hostname = "127.0.0.1", port = 0 }, bind.bind-timeout = 1m }
                """).withFallback(ConfigFactory.load()));
        systems.add(system);
        return new Hints(system, TYPES, entity -> 4 * (entity.charAt(entity.length() - 1) - '0'), true, hint -> {
            whole.add(hint);
            received.add(hint.toBuilder().clearEvents().build());
        });
    }

    private Address addressOf(int node) {
        return Cluster.get(systems.get(node)).selfAddress();
    }
}
