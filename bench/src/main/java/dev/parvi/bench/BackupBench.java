package dev.parvi.bench;

import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import dev.parvi.core.backup.Backup;
import dev.parvi.core.backup.BackupPlace;
import dev.parvi.core.backup.Restore;
import dev.parvi.core.copy.CopyHost;
import dev.parvi.core.copy.Progress;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OutcomeRecord;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures what a running backup costs, and how long a restore takes. */
@Command(
        name = "backup",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Measures commands with and without a continuous backup, its age, and restores.")
final class BackupBench implements Callable<Integer> {
    private static final int CONNECTIONS = 64;
    private static final int WARM_UP_TURNS = 2;
    private static final int KEYS = 10_000;
    private static final int EVENTS_EACH = 10;
    private static final int APPENDS_AT_ONCE = 1_000;
    private static final Pattern AGE = Pattern.compile("(?m)^parvi_backup_age_seconds\\S* (\\S+)");

    @Option(names = "--seconds", defaultValue = "8", description = "Seconds per load (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--turns",
            defaultValue = "3",
            description = "Loads of each node; 0 skips them (default: ${DEFAULT-VALUE}).")
    private int turns;

    @Option(
            names = "--events",
            split = ",",
            defaultValue = "1000000,10000000",
            description = "The sizes of the stores to restore (default: ${DEFAULT-VALUE}).")
    private List<Integer> sizes = List.of();

    @Option(names = "--json", paramLabel = "FILE", description = "Write the results to this file as JSON.")
    private @Nullable Path json;

    private final Report report = new Report();

    @Override
    public Integer call() throws IOException {
        if (!WrkRun.isInstalled()) {
            System.err.println("The benchmark needs wrk: apt-get install wrk");
            return 1;
        }
        var folder = Files.createTempDirectory("parvi-bench");
        try {
            if (turns > 0) measureCost(folder);
            for (var events : sizes) measureBase(Files.createDirectory(folder.resolve("of-" + events)), events);
            if (json != null) Files.writeString(json, report.toJson());
            return 0;
        } finally {
            Bench.delete(folder);
        }
    }

    private void measureCost(Path folder) {
        var backup = folder.resolve("backup");
        var load = new WrkRun(folder);
        var settings = List.of("parvi.metrics.interval=1s");
        var withBackup = List.of(settings.get(0), "parvi.backup.to=" + backup);
        try (var plain = MeasuredNode.start(folder.resolve("plain"), settings);
                var backed = MeasuredNode.start(folder.resolve("backed"), withBackup)) {
            var without = new ArrayList<Turn>();
            var with = new ArrayList<Turn>();
            var ageMax = 0.0;
            plain.awaitReady();
            backed.awaitReady();
            for (var turn = 0; turn < WARM_UP_TURNS + turns; turn++) {
                without.add(turnOf(plain, load));
                with.add(turnOf(backed, load));
                if (turn >= WARM_UP_TURNS) ageMax = Math.max(ageMax, ageOf(backed));
            }
            print(Turn.medians("without a backup", without.subList(WARM_UP_TURNS, without.size())));
            print(Turn.medians("with a backup", with.subList(WARM_UP_TURNS, with.size()))
                    .with("highest age s", ageMax));
        }
        print(restore("restore of these changes", backup, folder.resolve("restored.db")));
    }

    private Turn turnOf(MeasuredNode node, WrkRun load) {
        return node.measure(
                () -> load.run(node.url(), WrkRun.Kind.COMMAND, CONNECTIONS, KEYS, "k", Duration.ofSeconds(seconds)));
    }

    private static double ageOf(MeasuredNode node) {
        var age = AGE.matcher(node.metrics());
        if (!age.find()) throw new IllegalStateException("the node does not report the age of its backup");
        return Double.parseDouble(age.group(1));
    }

    private void measureBase(Path folder, int events) throws IOException {
        var backup = folder.resolve("backup");
        try (var source = open(folder.resolve("source.db"))) {
            fill(source, events);
            var begun = System.nanoTime();
            try (var copy =
                    new Backup(source, placeOf(backup), Duration.ofDays(30), Progress.silent(), CopyHost.SYSTEM)) {
                while (copy.advance().isEmpty()) System.out.print(".");
            }
            System.out.println();
            print(Measurement.of("base").with("events", events).with("s", (System.nanoTime() - begun) / 1e9));
        }
        print(restore("restore of the base", backup, folder.resolve("restored.db")));
        Bench.delete(folder);
    }

    private static void fill(EventStore store, int events) {
        var appends = new ArrayList<CompletableFuture<?>>();
        for (var entity = 0; entity < events / EVENTS_EACH; entity++) {
            var records =
                    Stream.generate(BackupBench::record).limit(EVENTS_EACH).toList();
            appends.add(store.append(
                    new Append("account/" + entity, 0, UUID.randomUUID().toString(), records)));
            if (appends.size() < APPENDS_AT_ONCE) continue;
            appends.forEach(CompletableFuture::join);
            appends.clear();
        }
        appends.forEach(CompletableFuture::join);
    }

    /** Returns an event of the size of a deposit with a key. */
    private static EventStore.Record record() {
        var outcome = OutcomeRecord.newBuilder()
                .setIdempotencyKey(UUID.randomUUID().toString())
                .setReply(ByteString.copyFrom(new byte[30]));
        return StoredEvents.toRecord(EventRecord.newBuilder()
                .setType("bank.v1.AccountEvent")
                .setPayload(ByteString.copyFrom(new byte[20]))
                .setOutcome(outcome)
                .build());
    }

    /** Samples the live heap at each tenth of the work. The collections count for the time. */
    private static Measurement restore(String name, Path backup, Path file) {
        var heapMax = new AtomicLong();
        var tenths = new AtomicLong();
        Progress sampling = (totals, share) -> {
            if (tenths.getAndSet((long) (share * 10)) == (long) (share * 10)) return;
            var memory = ManagementFactory.getMemoryMXBean();
            memory.gc();
            heapMax.accumulateAndGet(memory.getHeapMemoryUsage().getUsed(), Math::max);
        };
        try (var target = open(file)) {
            var begun = System.nanoTime();
            var result = new Restore(target, placeOf(backup), sampling, CopyHost.SYSTEM).run(null);
            return Measurement.of(name)
                    .with("events", result.totals().events())
                    .with("s", (System.nanoTime() - begun) / 1e9)
                    .with("heap MiB", heapMax.get() / (double) (1 << 20));
        }
    }

    private static BackupPlace placeOf(Path folder) {
        return BackupPlace.open(folder.toString(), ConfigFactory.empty());
    }

    private static EventStore open(Path file) {
        return EventStore.open(ConfigFactory.load()
                .withValue("parvi.persistence.store", ConfigValueFactory.fromAnyRef("sqlite:" + file)));
    }

    private void print(Measurement measurement) {
        System.out.println(report.add(measurement));
    }
}
