package dev.parvi.bench;

import dev.parvi.bench.WrkRun.Kind;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.samples.bank.AccountEvent;
import dev.parvi.samples.bank.Deposited;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures whether a node gets slower when its entities have long histories, or when its store has many entities. */
@Command(
        name = "growth",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Compares young entities to old ones, and a small store to one with ten times as many entities.")
final class GrowthBench implements Callable<Integer> {
    private static final int CONNECTIONS = 64;
    private static final int TURNS = 5;
    private static final int EMPTY_TURNS_MAX = 60;
    private static final int STORED_PER_USED = 10;
    private static final int USED_PER_BUSY = 20;
    private static final int HISTORY = 200;

    @Option(
            names = "--entities",
            defaultValue = "100000",
            description = "The number of entities in use (default: ${DEFAULT-VALUE}).")
    private int entities;

    @Option(
            names = "--seconds",
            defaultValue = "3",
            description = "Seconds per measurement (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(names = "--json", paramLabel = "FILE", description = "Write the results to this file as JSON.")
    private @Nullable Path json;

    private final Report report = new Report();

    @Override
    public Integer call() throws IOException {
        var folder = Files.createTempDirectory("parvi-bench");
        try {
            var load = new WrkRun(folder);
            measureHistories(load, folder);
            measureStores(load, folder);
            if (json != null) Files.writeString(json, report.toJson());
            return 0;
        } finally {
            Bench.delete(folder);
        }
    }

    private void measureHistories(WrkRun load, Path folder) {
        try (var node = start(folder.resolve("histories"))) {
            var count = Math.max(1, entities / USED_PER_BUSY);
            var young = new Accounts(load, node, "young", count);
            var old = new Accounts(load, node, "old", count);
            young.sendEach(Kind.COMMAND, 10);
            var before = node.liveBytes();
            old.sendEach(Kind.COMMAND, HISTORY);
            print(Measurement.of("heap after " + HISTORY + " commands")
                    .with("bytes each", (node.liveBytes() - before) / (double) count));
            compare(Kind.COMMAND, "young entities", young, "old entities", old);
        }
    }

    private void measureStores(WrkRun load, Path folder) {
        try (var smallNode = start(fill(folder.resolve("small"), 1));
                var largeNode = start(fill(folder.resolve("large"), STORED_PER_USED))) {
            var small = new Accounts(load, smallNode, "0", entities);
            var large = new Accounts(load, largeNode, "0", entities);
            for (var kind : PeersBench.KINDS) {
                small.sendEach(kind, 4);
                large.sendEach(kind, 4);
                compare(kind, entities + " stored", small, entities * STORED_PER_USED + " stored", large);
            }
            var group = 1;
            for (var kind : PeersBench.KINDS) {
                var turns = new ArrayList<Turn>();
                for (var n = 0; n < 3; n++)
                    turns.add(new Accounts(load, largeNode, Integer.toString(group++), entities).run(kind, 1));
                print(Turn.medians(kind.word() + ", not in memory, c=1", turns));
            }
        }
    }

    private void compare(Kind kind, String firstName, Accounts first, String secondName, Accounts second) {
        var firstTurns = new ArrayList<Turn>();
        var secondTurns = new ArrayList<Turn>();
        for (var turn = 0; turn < TURNS; turn++) {
            firstTurns.add(first.run(kind, CONNECTIONS));
            secondTurns.add(second.run(kind, CONNECTIONS));
        }
        print(Turn.medians(kind.word() + ", " + firstName, firstTurns));
        print(Turn.medians(kind.word() + ", " + secondName, secondTurns));
    }

    private static MeasuredNode start(Path data) {
        var node = MeasuredNode.start(data, List.of("parvi.sharding.passivate-after=1h"));
        node.awaitReady();
        return node;
    }

    /** Stores groups of accounts with one event each. The groups are interleaved, so that each is spread over the whole file. */
    private Path fill(Path data, int groups) {
        System.err.printf(Locale.ROOT, "storing %,d accounts%n", entities * groups);
        var event =
                AccountEvent.newBuilder().setDeposited(Deposited.newBuilder().setAmount(1));
        var records = List.of(StoredEvents.toRecord(event.build(), Instant.EPOCH));
        try (var store = Bench.openStore(data)) {
            var pending = new ArrayDeque<CompletableFuture<?>>();
            for (var n = 0; n < entities * groups; n++) {
                var entity = String.format(Locale.ROOT, "account/%07d-%d", n / groups + 1, n % groups);
                pending.add(store.append(new Append(entity, 0, "bench", records)));
                if (pending.size() > 2_000) pending.remove().join();
            }
            pending.forEach(CompletableFuture::join);
        }
        return data;
    }

    private void print(Measurement measurement) {
        System.out.println(report.add(measurement));
    }

    /** The accounts of a node whose ids end with the name of their group. */
    private final class Accounts {
        private final WrkRun load;
        private final MeasuredNode node;
        private final String group;
        private final int count;

        Accounts(WrkRun load, MeasuredNode node, String group, int count) {
            this.load = load;
            this.node = node;
            this.group = group;
            this.count = count;
        }

        /** Sends this many successful requests to each account, on average. A node that has just started may refuse some more. */
        void sendEach(Kind kind, long requests) {
            System.err.printf(Locale.ROOT, "sending %,d requests%n", requests * count);
            var emptyTurns = 0;
            for (var sent = 0L; sent < requests * count; ) {
                var result = send(kind, CONNECTIONS);
                if (result.requests() > result.failures()) sent += result.requests() - result.failures();
                else if (++emptyTurns == EMPTY_TURNS_MAX) throw new IllegalStateException("no request succeeds");
            }
        }

        Turn run(Kind kind, int connections) {
            return node.measure(() -> send(kind, connections));
        }

        private WrkRun.Result send(Kind kind, int connections) {
            var request = kind.request().of("{key}-" + group);
            return load.run(
                    node.url(), request, connections, count, "", Duration.ofSeconds(seconds), kind.keyHeaders());
        }
    }
}
