package dev.parvi.bench;

import dev.parvi.client.ParviClient;
import dev.parvi.entity.util.Futures;
import dev.parvi.samples.bank.Balance;
import dev.parvi.samples.bank.DepositRequest;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Commands of the Java client to some nodes.
 *
 * @param servers the processes whose CPU time counts
 */
record ClientLoad(String name, ParviClient client, List<ProcessHandle> servers) {

    private static final int CALLS = 64;
    private static final int ENTITIES = 1_000;
    private static final int WARM_TURNS = 2;
    private static final int TURNS = 3;

    /** One client serves all turns, because it learns the owners of entities. */
    static ClientLoad of(String name, List<MeasuredNode> nodes, List<ProcessHandle> servers) {
        var urls = nodes.stream().map(node -> URI.create(node.url())).toArray(URI[]::new);
        return new ClientLoad(name, ParviClient.connect(urls), servers);
    }

    /** Runs the loads in turns, closes their clients, and returns their medians. */
    static List<Measurement> compare(List<ClientLoad> loads, Duration time) {
        var turns = new LinkedHashMap<String, List<Turn>>();
        for (var n = 0; n < WARM_TURNS + TURNS; n++)
            for (var load : loads) {
                System.err.println(load.name + ": turn " + (n + 1));
                var turn = load.run(time);
                if (n >= WARM_TURNS)
                    turns.computeIfAbsent(load.name, first -> new ArrayList<>()).add(turn);
            }
        loads.forEach(load -> load.client.close());
        return turns.entrySet().stream()
                .map(each -> Turn.medians(each.getKey(), each.getValue()))
                .toList();
    }

    private Turn run(Duration time) {
        var request = DepositRequest.newBuilder().setAmount(1).build();

        var before = ProcessorTime.withDescendants(servers);
        var result = run(
                CALLS,
                time,
                () -> client.command(
                                "account",
                                "j" + ThreadLocalRandom.current().nextInt(ENTITIES),
                                "deposit",
                                request,
                                Balance.getDefaultInstance())
                        .sendAsync()
                        .thenApply(reply -> true));
        return new Turn(result, ProcessorTime.withDescendants(servers).minus(before));
    }

    /** Repeats a call, this many at a time. It completes with false if it has failed. */
    private static WrkRun.Result run(int calls, Duration time, Supplier<CompletableFuture<Boolean>> call) {
        var begun = System.nanoTime();
        var times = new ConcurrentLinkedQueue<Long>();
        var failures = new AtomicLong();
        CompletableFuture.allOf(Stream.generate(() -> Futures.repeat(() -> {
                            var before = System.nanoTime();
                            return call.get().thenApply(isDone -> {
                                if (!isDone) failures.incrementAndGet();
                                times.add(System.nanoTime() - before);
                                return System.nanoTime() - begun < time.toNanos();
                            });
                        }))
                        .limit(calls)
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        var sorted = times.stream().sorted().map(Duration::ofNanos).toList();
        return new WrkRun.Result(
                sorted.size(),
                Duration.ofNanos(System.nanoTime() - begun),
                sorted.get(sorted.size() / 2),
                sorted.get(sorted.size() * 99 / 100),
                sorted.get(sorted.size() - 1),
                failures.get());
    }
}
