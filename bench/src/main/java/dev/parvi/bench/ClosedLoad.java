package dev.parvi.bench;

import dev.parvi.client.ParviClient;
import dev.parvi.samples.bank.Balance;
import dev.parvi.samples.bank.DepositRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Clients that each begin their next call at the end of the last.
 *
 * @param call blocks, and gets the number of its client. It has failed if it throws
 * @param servers the processes whose CPU time counts
 */
record ClosedLoad(int clients, IntConsumer call, List<ProcessHandle> servers) {

    Turn run(Duration time) {
        return run(Duration.ZERO, time);
    }

    /** Measures the calls that end within the time after the lead. */
    Turn run(Duration lead, Duration time) {
        var begin = System.nanoTime() + lead.toNanos();
        var failures = new LongAdder();
        var threads = Executors.newFixedThreadPool(clients);
        try {
            var running = IntStream.range(0, clients)
                    .mapToObj(client -> CompletableFuture.supplyAsync(
                            () -> repeat(client, begin, begin + time.toNanos(), failures), threads))
                    .toList();
            sleepUntil(begin);
            var before = ProcessorTime.withDescendants(servers);
            sleepUntil(begin + time.toNanos());
            var processor = ProcessorTime.withDescendants(servers).minus(before);
            var nanos = running.stream()
                    .flatMapToLong(CompletableFuture::join)
                    .sorted()
                    .toArray();
            LongFunction<Duration> percentile = percent ->
                    Duration.ofNanos(nanos.length == 0 ? 0 : nanos[(int) ((nanos.length - 1) * percent / 100)]);
            return new Turn(
                    new WrkRun.Result(
                            nanos.length,
                            time,
                            percentile.apply(50),
                            percentile.apply(99),
                            percentile.apply(100),
                            failures.sum()),
                    processor);
        } finally {
            threads.shutdownNow();
        }
    }

    private LongStream repeat(int client, long begin, long end, LongAdder failures) {
        var times = LongStream.builder();
        for (var sent = System.nanoTime(); sent - end < 0; sent = System.nanoTime()) {
            try {
                call.accept(client);
                var now = System.nanoTime();
                if (now - begin >= 0 && now - end < 0) times.add(now - sent);
            } catch (RuntimeException failure) {
                if (failures.sum() == 0) System.err.println("a call has failed: " + failure);
                failures.increment();
            }
        }
        return times.build();
    }

    private static void sleepUntil(long nanos) {
        while (nanos - System.nanoTime() > 0) LockSupport.parkNanos(nanos - System.nanoTime());
    }

    /** Deposits with the Java client into random accounts. The callers are divided among the clients. */
    static IntConsumer deposits(List<ParviClient> through, String prefix, int accounts) {
        var request = DepositRequest.newBuilder().setAmount(1).build();
        return client -> through.get(client % through.size())
                .command(
                        "account",
                        prefix + ThreadLocalRandom.current().nextInt(accounts),
                        "deposit",
                        request,
                        Balance.getDefaultInstance())
                .sendAsync()
                .join();
    }
}
