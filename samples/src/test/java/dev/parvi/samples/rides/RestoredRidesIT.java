package dev.parvi.samples.rides;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.StoreServer;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Records rides with a backup, kills their node, and restores random moments. Clients repeat what {@code parvi lost} lists, and the provider must
 * have charged each ride once. Nodes do not start paused, so timers and consumers race with the clients.
 */
final class RestoredRidesIT {
    private static final long SEED = Long.getLong("parvi.seed", 65);
    private static final String STORE = "parvi.persistence.store";

    private final Random random = new Random(SEED);
    private final PaymentService payments = new PaymentService(0);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    RestoredRidesIT() throws IOException {}

    @AfterEach
    void stop() {
        payments.close();
    }

    @Tag("features")
    @Test
    void each_ride_is_charged_once_after_a_restore() throws Exception {
        restore(1, 4, name -> "sqlite:" + folder.resolve(name + ".db"));
    }

    @Tag("nightly")
    @Test
    void each_ride_is_charged_once_at_seventeen_moments_on_sqlite() throws Exception {
        restore(17, 20, name -> "sqlite:" + folder.resolve(name + ".db"));
    }

    @Tag("features")
    @Test
    void each_ride_is_charged_once_at_three_moments_on_cassandra() throws Exception {
        assumeTrue(TestStore.CASSANDRA.missing().isEmpty(), TestStore.CASSANDRA.missing());
        try (var server = StoreServer.start(TestStore.CASSANDRA, folder, progress -> {})) {
            restore(3, 6, name -> (name.equals("old") ? server.settings() : server.newStore(name)).get(STORE));
        }
    }

    /** @param stores returns the URL of a new store with this name */
    private void restore(int count, int rides, UnaryOperator<String> stores) throws Exception {
        var journeys = IntStream.rangeClosed(1, rides).mapToObj(Journey::new).toList();
        var old = stores.apply("old");
        var moments = record(journeys, old);
        var charges = Map.copyOf(payments.charges);
        assertThat(charges.values())
                .containsExactlyInAnyOrderElementsOf(
                        journeys.stream().map(Journey::charge).toList());
        Collections.shuffle(moments, random);
        var operator = new Operator(folder);
        operator.variables.put("OLD", old);
        var repeatedCharges = 0;
        for (var n = 0; n < count; n++) {
            payments.requests.clear();
            var store = stores.apply("new" + n);
            operator.variables.put("NEW", store);
            operator.run("parvi restore --from backup --store \"$NEW\" --at " + moments.get(n)
                            + "\nparvi store resume --store \"$NEW\"")
                    .require(0);
            try (var cluster =
                    TestCluster.startInOneJvm(Files.createDirectory(folder.resolve("new" + n)), 1, arguments(store))) {
                var result = repeatLost(operator, journeys, cluster.node("A"), charges);
                System.out.printf(
                        "Seed %d, moment %d: %s, %d charges repeated%n", SEED, n, result, payments.requests.size());
            }
            repeatedCharges += payments.requests.size();
        }
        assertThat(repeatedCharges).isPositive();
    }

    /** Each round begins a ride and ends the one before it. Returns a random moment of each round that leaves a whole ride to lose. */
    private List<Instant> record(List<Journey> journeys, String store) throws Exception {
        var moments = new ArrayList<Instant>();
        var arguments = new ArrayList<>(arguments(store));
        arguments.add("--set=parvi.backup.to=" + folder.resolve("backup"));
        try (var cluster = TestCluster.start(Files.createDirectory(folder.resolve("old")), 1, arguments)) {
            var node = cluster.node("A");
            journeys.get(0)
                    .send(
                            node,
                            "playback/ann/watch",
                            "{\"titleId\":\"t\",\"positionSeconds\":60,\"lengthSeconds\":600}");
            Operator.awaitCut(node);
            for (var round = 0; round <= journeys.size(); round++) {
                var begun = Instant.now();
                if (round < journeys.size()) journeys.get(round).request(node);
                Thread.sleep(random.nextInt(700));
                if (round > 0) journeys.get(round - 1).finish(node);
                Thread.sleep(random.nextInt(700));
                if (round < journeys.size()) journeys.get(round).accept(node);
                var millis = Duration.between(begun, Operator.awaitCut(node)).toMillis();
                if (round < journeys.size() - 1) moments.add(begun.plusMillis(random.nextLong(millis + 1)));
            }
            journeys.forEach(journey -> journey.awaitPaid(node));
            TestNode.send("DELETE", node.url() + "/playback/ann", "");
            // The purge follows a cut of the backup. Until then, the old store has an event that no restored one keeps.
            Operator.until(() -> TestNode.send("GET", node.managementUrl() + "/timeline/playback/ann?revision=1", "")
                            .statusCode()
                    == 404);
            Operator.awaitConsumers(node);
            Operator.awaitCut(node);
            node.kill();
        }
        return moments;
    }

    /** A driver cannot accept an offer of the cut once it has expired. The charge of that ride must stay in the list. */
    private String repeatLost(Operator operator, List<Journey> journeys, TestNode node, Map<String, String> charges)
            throws Exception {
        var listed = Operator.rows(lost(operator).require(6));
        var open =
                new ArrayList<>(listed.stream().filter(row -> row.has("path")).toList());
        var count = open.size();
        assertThat(listed)
                .filteredOn(row -> row.has("advice"))
                .map(row -> row.path("method").asText())
                .containsExactly(".Delete");
        Operator.until(() -> {
            var waiting = new HashSet<String>();
            for (var row : List.copyOf(open)) {
                var number = row.path("id").asText().substring(1);
                if (!waiting.contains(number) && send(node, row)) open.remove(row);
                else waiting.add(number);
            }
            for (var journey : journeys) if (!List.of("PAID", "UNSERVED").contains(journey.status(node))) return false;
            return true;
        });
        Operator.awaitConsumers(node);

        assertThat(payments.charges).isEqualTo(charges);
        var again = "parvi delete-again --from backup --store \"$NEW\" --node " + node.managementUrl();
        assertThat(operator.run(again).require(0)).contains("deleted playback/ann");
        var unserved = new ArrayList<String>();
        for (var journey : journeys)
            if (journey.status(node).equals("UNSERVED")) unserved.add("ride/" + journey.ride());
        assertThat(unserved).as("only one ride at a time has an open offer").hasSizeLessThan(2);
        assertThat(Operator.rows(lost(operator).require(unserved.isEmpty() ? 0 : 6)))
                .filteredOn(
                        row -> row.has("step") && row.path("status").asText().equals("lost"))
                .map(row -> row.path("entity").asText())
                .isEqualTo(unserved);
        return count + " commands listed, " + unserved.size() + " offers expired";
    }

    private static Operator.Result lost(Operator operator) throws Exception {
        return operator.run("parvi lost --json --from \"$OLD\" --store \"$NEW\"");
    }

    private static boolean send(TestNode node, JsonNode row) throws IOException {
        var answer = TestNode.send(
                "POST",
                node.url() + row.path("path").asText(),
                row.path("request").toString(),
                "parvi-id",
                row.path("id").asText(),
                "Idempotency-Key",
                row.path("key").asText());
        return answer.statusCode() == 200;
    }

    private List<String> arguments(String store) {
        return List.of(
                "--set=" + STORE + "=" + store,
                "--set=rides.offer=" + Trips.LONG_OFFER,
                "--set=payments.url=" + payments.url(),
                "--set=payments.token=" + PaymentService.TOKEN);
    }
}
