package com.example.shop;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;

/** Clients that each deliver single pieces of their own item. A delivery without an answer is repeated with its key. */
final class Suppliers {
    static final int COUNT = 8;
    private static final String ONE = "{\"quantity\": 1}";

    private final AtomicIntegerArray acknowledged = new AtomicIntegerArray(COUNT);

    /** Returns when the load is under way. The result completes when the shop has gone, and fails after any wrong response. */
    CompletableFuture<Void> load(ShopProcess shop) {
        var target = acknowledged(0) + 30;
        var all = new ArrayList<CompletableFuture<Void>>();
        for (var i = 0; i < COUNT; i++) {
            var supplier = i;
            all.add(CompletableFuture.runAsync(
                    () -> deliverUntilGone(shop, supplier), task -> new Thread(task).start()));
        }
        await().atMost(ShopProcess.LIMIT)
                .until(() -> acknowledged(0) >= target || all.get(0).isDone());
        return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new));
    }

    private void deliverUntilGone(ShopProcess shop, int supplier) {
        try {
            while (true) deliver(shop, supplier);
        } catch (IOException | InterruptedException gone) {
            // The next process gets the same delivery again.
        }
    }

    /** The reply shows whether a delivery was lost or counted twice. */
    void deliver(ShopProcess shop, int supplier) throws IOException, InterruptedException {
        acknowledge(supplier, shop.post(path(supplier), nextKey(supplier), ONE));
    }

    /** Returns when a delivery of each supplier is under way. The result completes after the signal, and fails unless all are counted. */
    CompletableFuture<Void> begin(ShopProcess shop, CompletableFuture<?> signal) {
        return CompletableFuture.allOf(IntStream.range(0, COUNT)
                .mapToObj(supplier -> shop.begin(path(supplier), nextKey(supplier), ONE, signal)
                        .thenAccept(response -> acknowledge(supplier, response)))
                .toArray(CompletableFuture[]::new));
    }

    private static String path(int supplier) {
        return "/items/item-" + supplier + "/deliveries";
    }

    private String nextKey(int supplier) {
        return "d" + (acknowledged(supplier) + 1);
    }

    private void acknowledge(int supplier, HttpResponse<String> response) {
        var number = acknowledged(supplier) + 1;
        if (!response.body().equals("{\"quantity\":\"" + number + "\"}"))
            throw new AssertionError("delivery " + number + " got " + response.statusCode() + " " + response.body());
        acknowledged.set(supplier, number);
    }

    private int acknowledged(int supplier) {
        return acknowledged.get(supplier);
    }

    /** Returns the rows that the table must have, as JSON. */
    List<String> levels() {
        var levels = new ArrayList<String>();
        for (var i = 0; i < COUNT; i++)
            levels.add("{\"item\":\"item-" + i + "\",\"quantity\":" + acknowledged(i) + "}");
        return levels;
    }
}
