package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("packaging")
final class ShopIT {
    /** More than a page of a list has. */
    private static final int SOLD = 110;

    private static final int WAITING = 10;
    private static final String ORGANIZER = "organizer";

    private final Provider provider = new Provider();
    private final Path folder;
    private final Tokens tokens;

    ShopIT(@TempDir Path folder) throws Exception {
        this.folder = folder;
        this.tokens = new Tokens();
    }

    @AfterEach
    void stop() {
        provider.close();
    }

    /** One test, because each start of the application takes seconds. */
    @Test
    void each_purchase_is_charged_once_across_a_kill_and_a_new_release() throws Exception {
        try (var shop = start(Releases.first(folder))) {
            announce(shop, "jazz", SOLD + WAITING + 1);
            answersWithProblems(shop);
            assertThat(buy(shop, SOLD)).allMatch(ticket -> ticket.body().contains("\"cents\":\"2500\""));
            provider.loseAnswers(true);
            var waiting = IntStream.range(SOLD, SOLD + WAITING)
                    .mapToObj(n -> checkout(shop, n, "buyer" + n, "jazz"))
                    .toList();
            assertThat(waiting).allSatisfy(answer -> {
                assertThat(answer.join().statusCode()).isEqualTo(202);
                assertThat(answer.join().body()).contains("\"code\":\"still-running\"");
            });
            eventually(() -> assertThat(provider.paid()).hasSize(SOLD + WAITING));
            shop.kill();
        }
        provider.loseAnswers(false);
        try (var shop = start(Releases.SECOND)) {
            assertThat(buy(shop, SOLD + WAITING + 1)).allMatch(ticket -> ticket.statusCode() == 200);
            assertThat(provider.screenings())
                    .as("only the new purchase is screened")
                    .isOne();
            assertThat(provider.paid().values()).hasSize(SOLD + WAITING + 1).containsOnly(2500L);
            assertThat(ended(shop, 999, "late", "jazz").body()).contains("not enough seats");
            assertRevenue(shop, 2500 * (SOLD + WAITING + 1));

            rebuildsItsTable(shop);
            refundsAllBuyers(shop);
            givesAnAddressToOneBuyer(shop);
            reportsHealthAndMetrics(shop);
            // Windows has no SIGTERM.
            if (!OS.WINDOWS.isCurrentOs()) stopsInOrderUnderLoad(shop);
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs SIGTERM")
    void each_purchase_is_charged_once_across_a_stop() throws Exception {
        try (var shop = start(Releases.SECOND)) {
            stopsInOrderUnderLoad(shop);
        }
        try (var shop = start(Releases.SECOND)) {
            for (var n = 0; n < WAITING; n++)
                assertThat(ended(shop, 2000 + n, "ann", "rock").statusCode()).isEqualTo(200);
            assertThat(provider.paid().values()).hasSize(WAITING).containsOnly(2500L);
            assertThat(shop.get("ann", "/concerts/rock").body()).contains("\"freeSeats\":1,");
        }
    }

    private void answersWithProblems(ShopProcess shop) {
        assertThat(shop.get("", "/tickets").statusCode()).isEqualTo(401);
        assertThat(shop.get("ann", "/office/revenues").statusCode()).isEqualTo(403);

        var declined = ended(shop, 1000, "broke", "jazz");
        assertThat(declined.statusCode()).isEqualTo(409);
        assertThat(declined.headers().firstValue("Content-Type")).contains("application/problem+json");
        assertThat(declined.body()).contains("\"code\":\"failed-precondition\"", "charge");
        assertThat(ended(shop, 1000, "ann", "jazz").body()).contains("\"code\":\"already-exists\"");

        var unreadable =
                shop.send("ann", "PUT", path(1001), "{\"seats\": \"many\"}").join();
        assertThat(unreadable.statusCode()).isEqualTo(400);
        assertThat(unreadable.body()).contains("\"code\":\"invalid-body\"", "\"field\":\"seats\"");
        assertThat(announce(shop, "jazz", 5).body()).contains("\"status\":422", "\"code\":\"key-reused\"");
    }

    private void rebuildsItsTable(ShopProcess shop) throws Exception {
        try (var database = DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("shop.db"));
                var statement = database.createStatement()) {
            statement.execute("DELETE FROM sale");
        }
        shop.reset("sales");
        assertRevenue(shop, 2500 * (SOLD + WAITING + 1));
    }

    private void refundsAllBuyers(ShopProcess shop) {
        assertThat(shop.get(ORGANIZER, "/office/concerts/jazz/tickets").body()).isEqualTo("" + (SOLD + WAITING + 1));
        assertThat(shop.send(ORGANIZER, "POST", "/office/concerts/jazz/call-off", "")
                        .join()
                        .statusCode())
                .isEqualTo(200);
        eventually(() -> assertThat(provider.paid()).isEmpty());
        assertRevenue(shop, 0);
        assertThat(shop.get("buyer7", "/tickets").body())
                .isEqualTo("[{\"ticket\":\"" + new UUID(0, 7) + "\",\"concert\":\"jazz\",\"refunded\":true}]");
    }

    private static void givesAnAddressToOneBuyer(ShopProcess shop) {
        var claims = IntStream.range(0, 10)
                .mapToObj(n ->
                        shop.send("buyer" + n, "PUT", n < 5 ? "/emails/a@example.com" : "/emails/A@Example.com", ""))
                .toList();
        assertThat(claims)
                .map(claim -> claim.join().statusCode())
                .containsOnly(200, 409)
                .containsOnlyOnce(200);
    }

    private static void reportsHealthAndMetrics(ShopProcess shop) {
        assertThat(shop.get("", "/actuator/health/readiness").statusCode()).isEqualTo(200);
        assertThat(shop.get("", "/actuator/health/parvi").body()).isEqualTo("{\"status\":\"UP\"}");
        eventually(() -> assertThat(shop.get(ORGANIZER, "/actuator/prometheus").body())
                .contains(
                        "parvi_node_ready 1",
                        "parvi_requests_total{method=\"Run\"",
                        "parvi_request_duration_seconds_count{",
                        "parvi_request_duration_seconds_buckets_total{",
                        "parvi_consumer_events_total{consumer=\"sales\""));
    }

    /**
     * First the web server stops, then the node, and then the data source. All requests begin before the stop, because Tomcat itself refuses
     * one with 400 if it pauses while it reads the first line. On a slow machine, a purchase may outlast its request.
     */
    private void stopsInOrderUnderLoad(ShopProcess shop) throws Exception {
        announce(shop, "rock", WAITING + 1);
        var stopping = new CompletableFuture<Void>();
        var load = IntStream.range(0, WAITING)
                .mapToObj(n -> shop.begin("ann", path(2000 + n), order("rock"), stopping))
                .toList();
        shop.terminate();
        stopping.complete(null);
        assertThat(load).map(answer -> answer.join().statusCode()).isSubsetOf(200, 202);
        assertThat(shop.awaitEnd()).isTrue();
        assertThat(shop.log())
                .containsSubsequence(
                        "Graceful shutdown complete",
                        "Running CoordinatedShutdown",
                        "Exiting completed",
                        "HikariPool-1 - Shutdown initiated")
                .doesNotContain(" ERROR ", "has been closed");
    }

    private ShopProcess start(Path jar) throws Exception {
        return ShopProcess.start(jar, folder, provider, tokens);
    }

    private static HttpResponse<String> announce(ShopProcess shop, String concert, int seats) {
        var body = "{\"seats\": " + seats + ", \"centsPerSeat\": 2500}";
        return await().atMost(ShopProcess.LIMIT)
                .until(
                        () -> shop.send(ORGANIZER, "POST", "/office/concerts/" + concert, body)
                                .join(),
                        answer -> answer.statusCode() < 500);
    }

    private static List<HttpResponse<String>> buy(ShopProcess shop, int count) {
        IntStream.range(0, count)
                .mapToObj(n -> checkout(shop, n, "buyer" + n, "jazz"))
                .toList()
                .forEach(CompletableFuture::join);
        return IntStream.range(0, count)
                .mapToObj(n -> ended(shop, n, "buyer" + n, "jazz"))
                .toList();
    }

    /** Repeats the request as a buyer's page would. */
    private static HttpResponse<String> ended(ShopProcess shop, int id, String buyer, String concert) {
        return await().atMost(ShopProcess.LIMIT)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> checkout(shop, id, buyer, concert).join(),
                        answer -> !List.of(202, 503, 504).contains(answer.statusCode()));
    }

    private static CompletableFuture<HttpResponse<String>> checkout(
            ShopProcess shop, int id, String buyer, String concert) {
        return shop.send(buyer, "PUT", path(id), order(concert));
    }

    private static String path(int id) {
        return "/checkouts/" + new UUID(0, id);
    }

    private static String order(String concert) {
        return "{\"concert\": \"" + concert + "\", \"seats\": 1}";
    }

    private static void assertRevenue(ShopProcess shop, long cents) {
        eventually(() -> assertThat(shop.get(ORGANIZER, "/office/revenues").body())
                .isEqualTo("[{\"concert\":\"jazz\",\"cents\":" + cents + "}]"));
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(ShopProcess.LIMIT).untilAsserted(assertion);
    }
}
