package dev.parvi.samples.rides;

import static dev.parvi.samples.rides.RideStatus.RIDE_STATUS_PAID;
import static dev.parvi.samples.rides.RideStatus.RIDE_STATUS_UNPAID;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.parvi.client.ClientOptions;
import dev.parvi.client.ParviClient;
import dev.parvi.samples.bank.AccountHttpClient;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestSettings;
import dev.parvi.testkit.cluster.TestStore;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kills nodes while rides are dispatched and charged, with a payment service that fails, hangs and declines. */
final class DispatchIT {
    private static final List<String> RIDERS = List.of("eve", "slow", "flaky", "unlucky", "broke");
    private static final List<String> PAYING = RIDERS.subList(0, 3);
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final GetRequest GET = GetRequest.getDefaultInstance();

    private final PaymentService payments = new PaymentService(0);

    DispatchIT() throws IOException {}

    @TestSettings
    Map<String, String> settings() {
        return Map.of(
                "payments.url",
                payments.url(),
                "payments.token",
                PaymentService.TOKEN,
                "rides.offer",
                Trips.LONG_OFFER,
                "rides.settlement",
                "* * * * *");
    }

    @AfterEach
    void stop() {
        payments.close();
    }

    @Test
    @ClusterTest(nodes = 1)
    void each_ride_is_charged_once_although_the_node_is_killed_during_the_payments(TestCluster cluster)
            throws IOException {
        try (var parvi = connect(cluster)) {
            search(parvi, 1);
            accept(parvi, 1);
            arrive(parvi, 1);
            cluster.apply(Fault.restart("A"));
            assertChargedOnce(parvi, cluster, 1);
        }
    }

    @Tag("nightly")
    @Test
    @ClusterTest(store = TestStore.POSTGRES)
    void fares_are_charged_and_settled_once_on_postgres(TestCluster cluster) throws IOException {
        killEachNode(cluster);
    }

    @Tag("features")
    @Test
    @ClusterTest(store = TestStore.CASSANDRA)
    void fares_are_charged_and_settled_once_on_cassandra(TestCluster cluster) throws IOException {
        killEachNode(cluster);
    }

    private void killEachNode(TestCluster cluster) throws IOException {
        try (var parvi = connect(cluster)) {
            search(parvi, 4);
            cluster.apply(Fault.kill("A"));
            accept(parvi, 4);
            cluster.apply(Fault.restart("A"));
            arrive(parvi, 4);
            cluster.apply(Fault.restart("B"));
            cluster.nodes().forEach(TestNode::awaitReady);
            cluster.apply(Fault.restart("C"));
            assertChargedOnce(parvi, cluster, 4);
            reset(cluster, "driver-steps");
            var fares = 4 * PAYING.size() * Trips.FARE;
            await().atMost(Duration.ofMinutes(3))
                    .during(Duration.ofSeconds(70))
                    .until(() -> settled(parvi, 4) == fares);
        }
    }

    /** Requests a ride for each rider, this many times. */
    private static void search(ParviClient parvi, int times) {
        for (var driver : drivers(times))
            DriverHttpClient.of(parvi, driver).move(Trips.move(Trips.HELSINKI)).send();
        until(() -> DriverHttpClient.list(parvi)
                        .where("cell", Cells.of(Trips.HELSINKI))
                        .page()
                        .send()
                        .value()
                != null);
        for (var ride : rides(times))
            RideHttpClient.of(parvi, ride).request(Trips.trip(riderOf(ride))).send();
    }

    /** Each driver accepts the first offer that is still open. */
    private static void accept(ParviClient parvi, int times) {
        var drivers = drivers(times);
        until(() -> drivers.stream()
                        .filter(driver -> accepts(DriverHttpClient.of(parvi, driver)))
                        .count()
                == drivers.size());
    }

    /** Finishes all rides, and returns while a payment hangs. */
    private void arrive(ParviClient parvi, int times) {
        for (var id : drivers(times)) {
            var driver = DriverHttpClient.of(parvi, id);
            driver.finish(Trips.finish(driver.get(GET).send().value().getCurrentRideId()))
                    .send();
        }
        until(() -> payments.charges.values().stream().anyMatch(form -> form.startsWith("rider=slow&")));
    }

    private static boolean accepts(DriverHttpClient driver) {
        var status = driver.get(GET).send().value();
        if (!status.getOfferedRideId().isEmpty())
            driver.accept(Trips.accept(status.getOfferedRideId())).send();
        return !status.getCurrentRideId().isEmpty();
    }

    private void assertChargedOnce(ParviClient parvi, TestCluster cluster, int times) throws IOException {
        for (var ride : rides(times)) {
            var expected = PAYING.contains(riderOf(ride)) ? RIDE_STATUS_PAID : RIDE_STATUS_UNPAID;
            until(() -> RideHttpClient.of(parvi, ride).get(GET).send().value().getStatus() == expected);
        }
        var requests = Map.copyOf(payments.requests);
        reset(cluster, "ride-steps");

        assertThat(payments.charges).hasSize(times * PAYING.size());
        assertThat(payments.requests).hasSize(times * RIDERS.size()).isEqualTo(requests);
    }

    /** Delivers all events again, and waits until none waits or is held. */
    private static void reset(TestCluster cluster, String consumer) throws IOException {
        var url = cluster.node("A").awaitReady().managementUrl() + "/consumers/";
        assertThat(TestNode.send("POST", url + "reset/" + consumer, "first").statusCode())
                .isEqualTo(200);
        until(() -> {
            var view = new ObjectMapper()
                    .readTree(TestNode.send("GET", url + consumer, "").body())
                    .at("/consumers/0");
            return view.path("name").asText().equals(consumer)
                    && view.path("held").isEmpty()
                    && !view.has("waitingSince");
        });
    }

    private static long settled(ParviClient parvi, int times) {
        var get = dev.parvi.samples.bank.GetRequest.getDefaultInstance();
        return drivers(times).stream()
                .mapToLong(driver -> AccountHttpClient.of(parvi, driver)
                        .get(get)
                        .send()
                        .value()
                        .getBalance())
                .sum();
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(WAIT_MAX).ignoreExceptions().until(condition);
    }

    private static List<String> rides(int times) {
        return IntStream.range(0, times * RIDERS.size())
                .mapToObj(n -> RIDERS.get(n % RIDERS.size()) + "-" + n)
                .toList();
    }

    private static String riderOf(String ride) {
        return ride.substring(0, ride.indexOf('-'));
    }

    private static List<String> drivers(int times) {
        return IntStream.range(0, times * RIDERS.size())
                .mapToObj(n -> "driver-" + n)
                .toList();
    }

    private static ParviClient connect(TestCluster cluster) {
        var urls = cluster.nodes().stream().map(node -> URI.create(node.url()));
        return ParviClient.connect(ClientOptions.of(urls.toArray(URI[]::new)).withTimeout(PATIENCE));
    }
}
