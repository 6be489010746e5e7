package dev.parvi.samples.carts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import dev.parvi.entity.EventContext;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import dev.parvi.persistence.pekkojournal.JournalEvent;
import dev.parvi.persistence.pekkojournal.JournalMapping;
import dev.parvi.samples.wallets.SampleProject;
import dev.parvi.servers.postgres.PostgresServer;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the page "From Akka or Pekko" with a shop on the JDBC plugin, under load. Orders and expiries are judged outside Parvi. */
@Tag("import")
final class CartMoveScenario {
    private static final int CARTS = 300;
    private static final Duration WAIT = Duration.ofMinutes(3);
    private static final String READER =
            " --set parvi.pekko-journal.user=reader --set parvi.pekko-journal.password=reads";

    @TempDir
    private Path folder = Path.of("");

    private final AtomicBoolean isStopped = new AtomicBoolean();
    private final AtomicInteger sent = new AtomicInteger();

    @Test
    void a_shop_moves_into_postgresql() throws Exception {
        try (var server = PostgresServer.startNew()) {
            move(
                    server,
                    Map.of(
                            "parvi.persistence.store",
                            server.url(),
                            "parvi.persistence.postgres.password",
                            PostgresServer.PASSWORD));
        }
    }

    @Test
    void a_shop_moves_into_cassandra() throws Exception {
        try (var server = PostgresServer.startNew();
                var ring = CassandraServers.start(1, folder.resolve("ring"), progress -> {})) {
            move(
                    server,
                    Map.of(
                            "parvi.persistence.store",
                            "cassandra://127.0.0.1:" + ring.contactPoint().getPort() + "/carts"));
        }
    }

    private void move(PostgresServer server, Map<String, String> settings) throws Exception {
        var journal = "jdbc:postgresql://127.0.0.1:" + server.port() + "/postgres" + READER;
        var store = SampleProject.options(settings);
        var copy = "import --from-journal " + journal + " --entities entities" + store;
        try (var project = projectWith("right", CartMapping.class);
                var wrong = projectWith("wrong", WithoutCheckouts.class)) {
            var shop = new OldShop(server);
            try (shop) {
                server.execute(
                        "CREATE ROLE reader LOGIN PASSWORD 'reads'; GRANT SELECT ON ALL TABLES IN SCHEMA public TO reader");
                var load = CompletableFuture.runAsync(() -> load(shop));
                await().atMost(WAIT).until(() -> load.isDone() || sent.get() > 3 * CARTS && !shop.orders.isEmpty());
                shop.isOrderServiceUp.set(false);
                buy(shop, "owed");

                assertThat(wrong.parvi("inspect " + journal + " --entities entities")
                                .endsWith(6))
                        .contains("cart/owed differs from the journal's Cart|owed")
                        .containsPattern(" (\\d+) +\\1 +0 +\\S+OldCart\\$Bought");
                project.parvi("store migrate" + store).endsWith(0);
                project.parvi(copy + " --live --set parvi.pekko-journal.parallelism=1")
                        .killAfterSome(settings, "cart/", CARTS);
                await().atMost(WAIT)
                        .until(() -> project.parvi(copy + " --live").process().waitFor() == 6);
                isStopped.set(true);
                load.join();
                assertThat(project.parvi(copy).endsWith(6))
                        .contains("refused 0", "Let the application's projections catch up")
                        .containsPattern("PlaceOrders is \\d+ events behind");

                shop.isOrderServiceUp.set(true);
                await().atMost(WAIT)
                        .untilAsserted(() -> assertThat(
                                        project.parvi("inspect " + journal).endsWith(0))
                                .contains("PlaceOrders has handled all events"));
            }
            assertThat(project.parvi(copy).endsWith(0))
                    .contains("Imported " + shop.states.size() + " entities", "--reset first");
            assertThat(project.parvi("compare " + journal + " --entities entities" + store)
                            .endsWith(0))
                    .contains(
                            shop.states.size() + "  entities agree in their last state", " 0  events are not checked");
            serve(project, store, shop);
        }
    }

    private void serve(SampleProject project, String store, OldShop shop) throws Exception {
        var open = cartsThat(shop, state -> !state.isBought() && !state.hasTimedOut());
        var bought = cartsThat(shop, OldCart.State::isBought);
        var port = TestNode.freePort();
        var management = "http://127.0.0.1:" + TestNode.freePort();
        project.parvi("run --stop-with-parent --entities entities --port " + port + " --management-port "
                + URI.create(management).getPort() + store);
        await().atMost(WAIT)
                .ignoreExceptions()
                .until(() -> TestNode.send("GET", management + "/ready", "").statusCode() == 200);

        var late = open.remove(0);
        bought.add(late);
        assertThat(TestNode.send("POST", "http://127.0.0.1:" + port + "/cart/" + late + "/check-out", "{}")
                        .statusCode())
                .isEqualTo(200);
        project.parvi("consumers steps --reset first --node " + management).endsWith(0);
        project.parvi("consumers expiries --reset end --node " + management).endsWith(0);

        assertThat(open).hasSizeGreaterThan(CARTS / 4);
        await().atMost(WAIT).during(Duration.ofSeconds(3)).untilAsserted(() -> {
            assertThat(project.lines("expiries")).containsExactlyInAnyOrderElementsOf(open);
            assertThat(Stream.concat(shop.orders.stream(), project.lines("orders").stream()))
                    .containsExactlyInAnyOrderElementsOf(bought);
        });
    }

    private static List<String> cartsThat(OldShop shop, Predicate<OldCart.State> condition) {
        return shop.states.keySet().stream()
                .filter(id -> condition.test(shop.states.get(id)))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Fills the carts in turn. Each fourth one is bought or times out at some point. */
    private void load(OldShop shop) {
        var random = new Random(1);
        for (var n = 0; !isStopped.get() && n < 50_000; n = sent.incrementAndGet()) {
            var cart = n % CARTS;
            OldCart.Event event = new OldCart.ItemAdded("p" + random.nextInt(5), 1 + random.nextInt(3));
            if (n >= CARTS && random.nextInt(3) == 0)
                event = switch (cart % 4) {
                    case 0 -> new OldCart.Bought("card");
                    case 1 -> new OldCart.TimedOut("idle");
                    default -> new OldCart.Viewed("basket");
                };
            shop.send("c" + cart, event);
            if (n > 3 * CARTS) LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
    }

    private static void buy(OldShop shop, String id) {
        shop.send(id, new OldCart.ItemAdded("tea", 1));
        shop.send(id, new OldCart.Bought("card"));
    }

    private SampleProject projectWith(String name, Class<? extends JournalMapping> mapping) throws IOException {
        return new SampleProject(folder.resolve(name), Cart.class, mapping, Steps.class, Expiries.class);
    }

    /** The sample's consumer, with deadlines that pass during the move. */
    public static final class Steps extends CartSteps {
        public Steps() {
            super(Duration.ofSeconds(5), (key, cart) -> SampleProject.write("orders", cart));
        }
    }

    /** Records each cart that expires after the move. */
    public static final class Expiries extends CartConsumer {
        @Override
        protected void abandoned(Abandoned event, EventContext context) {
            SampleProject.write(name(), context.id());
        }
    }

    /** A mapping that is wrong on purpose. */
    public static final class WithoutCheckouts extends CartMapping {
        @Override
        public List<? extends Message> events(Target entity, JournalEvent stored) {
            return stored.manifest().endsWith("Bought") ? List.of() : super.events(entity, stored);
        }
    }
}
