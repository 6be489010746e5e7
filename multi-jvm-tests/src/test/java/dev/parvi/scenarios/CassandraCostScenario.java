package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.cassandra.server.CassandraOptions;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Counts the statements of a node with the samples in the audit log of the server. A batch counts as one statement. */
@NullMarked
@Isolated("On a busy machine, more background work falls on each wire.")
@Tag("nightly")
class CassandraCostScenario {
    private static final String STORE = "parvi.persistence.store";
    private static final int WARM_UP_SECONDS = 10;

    /** Each worker stores its position once a minute. */
    private static final int SECONDS = 60;

    private static final int WIRES = 200;

    /** The feed has an event after five seconds, and the positions follow. */
    private static final int FEED_SECONDS = 8;

    @Test
    void a_quiet_node_and_a_wire_take_few_statements(@TempDir Path folder) throws IOException {
        try (var ring = startAudited(folder);
                var cluster = TestCluster.start(folder, 1, List.of("--set=" + STORE + "=" + migrated(ring)))) {
            var log = folder.resolve("cassandra/node-1/logs/cassandra.log");
            var api = NodeApi.of(cluster.node("A"));
            IntConsumer second = n -> {
                api.deposit("ann", WIRES);
                CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS))
                        .join();
            };
            IntConsumer wire = n -> api.post("/wire/w" + n + "/run", "{\"from\":\"ann\",\"to\":\"bob\",\"amount\":1}");
            IntStream.range(0, WARM_UP_SECONDS).forEach(second);

            var quiet = Cost.of(log, () -> IntStream.range(0, SECONDS).forEach(second));
            var busy = Cost.of(log, () -> {
                IntStream.range(0, WIRES).forEach(wire);
                IntStream.range(0, FEED_SECONDS).forEach(second);
            });

            var aSecond = quiet.dividedBy(quiet.seconds);
            var aWire = busy.without(aSecond).dividedBy(WIRES);
            System.out.println("a second with one command: " + aSecond + "\na wire: " + aWire);
            assertThat(aSecond.statements()).as("%s", aSecond).isLessThanOrEqualTo(40);
            assertThat(aSecond.transactions()).as("%s", aSecond).isBetween(0.1, 1.0);
            assertThat(aWire.statements()).as("%s", aWire).isLessThanOrEqualTo(46);
            assertThat(aWire.transactions()).as("%s", aWire).isBetween(0.9, 1.1);
        }
    }

    static CassandraServers startAudited(Path folder) {
        var audited = CassandraOptions.standard()
                .with("audit_logging_options", "{enabled: true, logger: [{class_name: FileAuditLogger}]}");
        return CassandraServers.start(1, folder.resolve("cassandra"), audited, progress -> {});
    }

    static String migrated(CassandraServers ring) {
        var url = "cassandra://" + ring.contactPoint().getHostString() + ":"
                + ring.contactPoint().getPort() + "/parvi";
        EventStore.migrate(ConfigFactory.parseMap(Map.of(STORE, url)).withFallback(ConfigFactory.load()));
        return url;
    }

    /** @param counts by the text of the statement, or of the first statement of a batch */
    private record Cost(Map<String, Double> counts, double seconds) {
        private static final String TEXT = "|operation:";

        static Cost of(Path log, Runnable work) throws IOException {
            var before = Files.readAllLines(log).size();
            var begun = System.nanoTime();
            work.run();
            var seconds = (System.nanoTime() - begun) / 1e9;
            var counts = new TreeMap<String, Double>();
            var batches = new HashSet<String>();
            var lines = Files.readAllLines(log);
            for (var line : lines.subList(before, lines.size())) {
                if (!line.contains(TEXT) || line.contains("|type:BATCH|")) continue;
                var batch = line.indexOf("|batch:");
                if (batch < 0 || batches.add(line.substring(batch, line.indexOf('|', batch + 1))))
                    counts.merge(line.substring(line.indexOf(TEXT) + TEXT.length()), 1.0, Double::sum);
            }
            return new Cost(counts, seconds);
        }

        double statements() {
            return sum("");
        }

        double transactions() {
            return sum(" IF ");
        }

        private double sum(String part) {
            return counts.keySet().stream()
                    .filter(text -> text.contains(part))
                    .mapToDouble(counts::get)
                    .sum();
        }

        /** Subtracts the cost of a second for each second. */
        Cost without(Cost aSecond) {
            var rest = new TreeMap<>(counts);
            aSecond.counts.forEach((text, count) -> rest.merge(text, -count * seconds, Double::sum));
            return new Cost(rest, seconds);
        }

        Cost dividedBy(double divisor) {
            var parts = new TreeMap<>(counts);
            parts.replaceAll((text, count) -> count / divisor);
            return new Cost(parts, seconds / divisor);
        }

        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%.1f statements, %.2f transactions%n", statements(), transactions())
                    + counts.entrySet().stream()
                            .map(each -> String.format(Locale.ROOT, "%6.2f %s%n", each.getValue(), each.getKey()))
                            .collect(Collectors.joining());
        }
    }
}
