package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.persistence.StoredRole;
import dev.parvi.protobuf.StoreRole;
import dev.parvi.scenarios.Customers.Order;
import dev.parvi.scenarios.Customers.Receipt;
import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a move to another kind of store under load loses nothing and repeats nothing, although an old node is frozen across it. */
@NullMarked
class SwitchoverScenario {
    private static final int UNANSWERED = 0;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder = Path.of("");

    @Tag("nightly")
    @Test
    void from_sqlite_to_postgres() throws Exception {
        switchOver(TestStore.SQLITE, TestStore.POSTGRES);
    }

    @Tag("features")
    @Test
    void from_postgres_to_cassandra() throws Exception {
        switchOver(TestStore.POSTGRES, TestStore.CASSANDRA);
    }

    @Tag("features")
    @Test
    void from_cassandra_to_sqlite() throws Exception {
        switchOver(TestStore.CASSANDRA, TestStore.SQLITE);
    }

    private void switchOver(TestStore from, TestStore to) throws Exception {
        try (var old = new Site(from, folder.resolve("old"));
                var next = new Site(to, folder.resolve("new"));
                var customers = new Customers()) {
            next.addSettingsOf(old);
            var oldNodes = old.startNodes(2);
            customers.start(oldNodes.nodes());
            var follower = followWithKill(old, next, customers);
            var newNodes = next.startNodes(1);
            customers.alsoUse(newNodes.nodes());
            var early = customers.receipts().get(0);

            // The reminders must outlast the promotion, while the clients wait for the frozen node. It waits
            // longer for the feed of Cassandra.
            customers.keepRemindersPending(from == TestStore.CASSANDRA ? 60 : 30);
            var promotion = next.parvi("promote");
            awaitBegin(promotion, next);
            var frozen = oldNodes.process("B");
            if (from == TestStore.SQLITE) WriteLock.freeze(false, old.file(), frozen::freeze, frozen::thaw);
            else frozen.freeze();
            var late = IntStream.range(0, Customers.ACCOUNTS)
                    .mapToObj(account -> customers.deposit(account, 1))
                    .toList();
            var lateAnswers = sendOnce(late, frozen);
            var promoted = promotion.awaitExit(0);
            frozen.thaw();

            assertThat(lateAnswers.map(CompletableFuture::join))
                    .as("answers of the resumed node")
                    .isSubsetOf(UNANSWERED, 503, 504);
            for (var order : late) customers.send(order);
            customers.send(early.order());
            customers.awaitMore(50);
            customers.stop();

            assertThat(follower.awaitExit(0)).contains("being promoted");
            var receipts = customers.receipts();
            var audit = audit(old, next, newNodes, receipts);
            var lastOld = answeredBy(oldNodes, receipts).max(Instant::compareTo).orElseThrow();
            var firstNew =
                    answeredBy(newNodes, receipts).min(Instant::compareTo).orElseThrow();
            assertThat(lastOld).as("the last acknowledgement of an old node").isBefore(firstNew);
            NodeApi.eventually()
                    .alias("the old nodes end")
                    .until(() -> oldNodes.nodes().stream().noneMatch(TestNode::isAlive));
            System.out.printf(
                    "%s to %s: %d commands, %d events, %.1f s without service.%n%s",
                    from,
                    to,
                    receipts.size(),
                    audit.events(),
                    Duration.between(lastOld, firstNew).toMillis() / 1e3,
                    promoted);
        }
    }

    private static Site.Run followWithKill(Site old, Site next, Customers customers) throws Exception {
        customers.awaitMore(50);
        var killed = next.parvi("follow", "--from", old.url()).awaitCut();
        customers.awaitMore(20);
        killed.requireRunning();
        killed.kill();
        return next.parvi("follow", "--from", old.url()).awaitCut();
    }

    /** A node that was frozen earlier could be removed by the other one, so that the seal would not be what stops it. */
    private static void awaitBegin(Site.Run promotion, Site next) {
        try (var store = next.open()) {
            NodeApi.eventually()
                    .pollInterval(Duration.ofMillis(50))
                    .until(() -> !promotion.process().isAlive()
                            || StoredRole.read(store).join().role().getKind() != StoreRole.Kind.FOLLOWING);
        }
    }

    /** Sends commands without a time limit, and returns their future status codes. */
    private static Stream<CompletableFuture<Integer>> sendOnce(List<Order> orders, ProcessNode node) {
        var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        return orders.stream()
                .map(order -> HttpRequest.newBuilder(URI.create(node.url() + order.path()))
                        .headers("Content-Type", "application/json", "Idempotency-Key", order.key())
                        .POST(HttpRequest.BodyPublishers.ofString(order.body()))
                        .build())
                .map(request -> http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                        .handle((answer, failure) -> failure == null ? answer.statusCode() : UNANSWERED)
                        .orTimeout(10, TimeUnit.MINUTES))
                .toList()
                .stream();
    }

    private static Audit audit(Site old, Site next, TestCluster newNodes, List<Receipt> receipts) throws Exception {
        try (var oldStore = old.open();
                var newStore = next.open()) {
            Audit.of(newStore).requireAll(receipts);
            assertThat(Audit.of(oldStore).unfinished())
                    .as("timers that were set before the switchover, and fire after it")
                    .anyMatch(entity -> entity.startsWith("reminder/"));
            return Audit.afterConsumers(newStore, newNodes.node("A"));
        }
    }

    private static Stream<Instant> answeredBy(TestCluster cluster, List<Receipt> receipts) {
        var urls = cluster.nodes().stream().map(TestNode::url).toList();
        return receipts.stream()
                .filter(receipt -> urls.contains(receipt.node()))
                .map(Receipt::answered);
    }
}
