package dev.parvi.bench;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import dev.parvi.bench.peers.Processes;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import dev.parvi.runtime.command.Parvi;
import dev.parvi.samples.bank.AccountEvent;
import dev.parvi.samples.bank.Deposited;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the passes of {@code parvi import --from-journal}, each in a new JVM. */
@Command(
        name = "migration",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Copies a Pekko journal into Cassandra, and then what has changed.")
final class MigrationBench implements Callable<Integer> {
    private static final int EVENTS = 100;
    private static final int CHANGED_ONE_IN = 100;
    private static final int NEW_EVENTS = 10;
    private static final byte[] EVENT = AccountEvent.newBuilder()
            .setDeposited(Deposited.newBuilder().setAmount(1))
            .build()
            .toByteArray();

    @Option(
            names = "--entities",
            defaultValue = "10000",
            description = "The number of entities, each with 100 events (default: ${DEFAULT-VALUE}).")
    private int entities;

    private final Report report = new Report();
    private final String writer = UUID.randomUUID().toString();

    @Override
    public Integer call() throws IOException, InterruptedException {
        var folder = Files.createTempDirectory("parvi-bench");
        try (var ring = CassandraServers.start(1, folder.resolve("ring"), System.out::println);
                var session = DriverWriter.session(ring)) {
            var config = CassandraBench.config(ring, "/store");
            JournalWriter.createTables(session, CassandraBench.STOCK, config);
            EventStore.migrate(config);
            pass("an empty journal", ring, folder, 0, "--live");
            System.out.println("filling the journal");
            fill(session, entities, 0, EVENTS);
            var events = (long) entities * EVENTS;
            pass("first pass", ring, folder, events, "--live");
            pass("no change", ring, folder, events, "--live");
            var changed = entities / CHANGED_ONE_IN;
            fill(session, changed, EVENTS, NEW_EVENTS);
            pass("last pass, 1 % changed", ring, folder, events + (long) changed * NEW_EVENTS);
            return 0;
        } finally {
            Bench.delete(folder);
        }
    }

    private void fill(CqlSession session, int count, int after, int events) {
        var insert = session.prepare(
                "INSERT INTO pekko.messages (persistence_id, partition_nr, sequence_nr, timestamp, writer_uuid, ser_id, ser_manifest, event) VALUES (?, 0, ?, ?, ?, 2, ?, ?)");
        Futures.atOnce(IntStream.range(0, count).boxed().toList(), 16, entity -> {
                    var batch = BatchStatement.builder(BatchType.UNLOGGED);
                    for (long number = after + 1L; number <= after + events; number++)
                        batch.addStatement(insert.bind(
                                "a" + entity,
                                number,
                                Uuids.timeBased(),
                                writer,
                                AccountEvent.class.getName(),
                                ByteBuffer.wrap(EVENT)));
                    return CompletableFuture.allOf(
                            session.executeAsync(batch.build()).toCompletableFuture());
                })
                .join();
    }

    private void pass(String name, CassandraServers ring, Path folder, long events, String... options)
            throws IOException, InterruptedException {
        var url = CassandraBench.url(ring);
        var command = new ArrayList<>(List.of(
                Processes.JAVA,
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Parvi.class.getName()));
        command.addAll(List.of(
                "import",
                "--json",
                "--from-journal",
                url + "/pekko",
                "--store",
                url + "/store",
                "--entities",
                folder.toString()));
        command.addAll(List.of(options));
        var server = ring.nodes().get(0).pid();
        var ofServer = ProcessorTime.of(server);
        var ofCommand = ProcessorTime.ofEndedChildren();
        var begun = System.nanoTime();
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0 || !output.contains("\"events\":" + events + ","))
            throw new IllegalStateException("the pass has failed: " + output);
        System.out.println(report.add(Measurement.of(name)
                .with("s", (System.nanoTime() - begun) / 1e9)
                .with(
                        "command CPU s",
                        ProcessorTime.ofEndedChildren().minus(ofCommand).toMillis() / 1e3)
                .with("server CPU s", ProcessorTime.of(server).minus(ofServer).toMillis() / 1e3)));
    }
}
