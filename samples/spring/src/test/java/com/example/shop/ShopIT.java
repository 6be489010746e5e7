package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ShopIT {
    private final Suppliers suppliers = new Suppliers();

    /** One test, because each start of the application takes seconds. */
    @Test
    void each_delivery_counts_once_after_a_kill_and_a_stop_fails_no_request(@TempDir Path folder) throws Exception {
        try (var shop = ShopProcess.start(folder)) {
            answersWithMessagesAndProblems(shop);
            var load = suppliers.load(shop);
            shop.kill();
            load.join();
        }
        try (var shop = ShopProcess.start(folder)) {
            hasEachDeliveryOnce(shop);
            reportsHealthAndMetrics(shop);
            stopsInOrderUnderLoad(shop);
        }
    }

    @Test
    @Tag("long")
    void each_delivery_counts_once_after_a_stop(@TempDir Path folder) throws Exception {
        try (var shop = ShopProcess.start(folder)) {
            stopsInOrderUnderLoad(shop);
        }
        try (var shop = ShopProcess.start(folder)) {
            hasEachDeliveryOnce(shop);
        }
    }

    private void hasEachDeliveryOnce(ShopProcess shop) throws Exception {
        for (var i = 0; i < Suppliers.COUNT; i++) suppliers.deliver(shop, i);
        await().atMost(ShopProcess.LIMIT)
                .untilAsserted(() ->
                        assertThat(shop.get("/items?below=1000000").body()).contains(suppliers.levels()));
    }

    /**
     * First the web server stops, then the node, and then the data source. All requests begin before the stop, because Tomcat itself refuses
     * one with 400 if it pauses while it reads the first line.
     */
    private void stopsInOrderUnderLoad(ShopProcess shop) throws Exception {
        var stopping = new CompletableFuture<Void>();
        var load = suppliers.begin(shop, stopping);
        shop.terminate();
        stopping.complete(null);
        load.join();
        assertThat(shop.awaitEnd()).isTrue();
        assertThat(shop.log())
                .containsSubsequence(
                        "Graceful shutdown complete",
                        "Running CoordinatedShutdown",
                        "Exiting completed",
                        "HikariPool-1 - Shutdown initiated")
                .doesNotContain(" ERROR ", "has been closed");
    }

    private static void answersWithMessagesAndProblems(ShopProcess shop) throws Exception {
        assertThat(shop.post("/items/shoe/deliveries", "a", "{\"quantity\": 3}").body())
                .isEqualTo("{\"quantity\":\"3\"}");

        var tooMany = shop.post("/items/shoe/shipments", "b", "{\"quantity\": 4}");
        assertThat(tooMany.statusCode()).isEqualTo(409);
        assertThat(tooMany.headers().firstValue("Content-Type")).contains("application/problem+json");
        assertThat(tooMany.body()).contains("\"code\":\"failed-precondition\"", "not enough in stock");

        var unreadable = shop.post("/items/shoe/deliveries", "c", "{\"quantity\": \"many\"}");
        assertThat(unreadable.statusCode()).isEqualTo(400);
        assertThat(unreadable.body()).contains("\"code\":\"invalid-body\"", "\"field\":\"quantity\"");

        assertThat(shop.post("/items/shoe/deliveries", "a", "{\"quantity\": 5}").body())
                .contains("\"status\":422", "\"code\":\"key-reused\"");
    }

    private static void reportsHealthAndMetrics(ShopProcess shop) throws Exception {
        assertThat(shop.get("/actuator/health/readiness").statusCode()).isEqualTo(200);
        assertThat(shop.get("/actuator/health/parvi").body()).isEqualTo("{\"status\":\"UP\"}");
        await().atMost(ShopProcess.LIMIT)
                .untilAsserted(() -> assertThat(shop.get("/actuator/prometheus").body())
                        .contains(
                                "parvi_node_ready 1",
                                "parvi_requests_total{method=\"Receive\"",
                                "parvi_request_duration_seconds_count{",
                                "parvi_request_duration_seconds_buckets_total{",
                                "parvi_consumer_events_total{consumer=\"stock-levels\""));
    }
}
