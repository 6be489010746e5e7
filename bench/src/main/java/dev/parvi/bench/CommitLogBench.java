package dev.parvi.bench;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.cassandra.server.CassandraOptions;
import dev.parvi.persistence.cassandra.server.CassandraOptions.CommitLogSync;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares the settings of Cassandra's commit log. Each has a server of its own. */
@Command(
        name = "commit-log",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Compares appends with different windows and writers of Cassandra's commit log.")
final class CommitLogBench implements Callable<Integer> {
    private static final int ENTITIES = 2_000;

    @Option(
            names = "--servers",
            split = ",",
            paramLabel = "WINDOW/WRITERS",
            defaultValue = "50ms/32,50ms/128,10ms/32,2ms/32,2ms/128,1ms/128,batch/128",
            description = "The window of the group log or batch, and concurrent_writes (default: ${DEFAULT-VALUE}).")
    private List<String> servers = List.of();

    @Option(
            names = "--clients",
            split = ",",
            defaultValue = "1,128",
            description = "The numbers of clients (default: ${DEFAULT-VALUE}).")
    private List<Integer> clients = List.of();

    @Option(names = "--rounds", defaultValue = "5", description = "Turns of each load (default: ${DEFAULT-VALUE}).")
    private int count;

    @Override
    public Integer call() throws Exception {
        var folder = Files.createTempDirectory("parvi-bench");
        var opened = new ArrayDeque<AutoCloseable>();
        try {
            var rounds = new Rounds();
            for (var server : servers) {
                var ring = CassandraServers.start(
                        1, folder.resolve("ring" + opened.size()), optionsOf(server), System.err::println);
                opened.push(ring);
                var config = CassandraBench.config(ring, "/store");
                EventStore.migrate(config);
                var appends = new Appends(
                        new WatchedWriter(EventStoreWriter::new, config),
                        ENTITIES,
                        List.of(ring.nodes().get(0).pid()));
                opened.push(appends);
                for (var sent = 0L; sent < 5L * ENTITIES; )
                    sent += appends.load(128)
                            .run(Duration.ofSeconds(3))
                            .result()
                            .requests();
                for (var each : clients)
                    rounds.add(
                            server + " c=" + each,
                            () -> appends.load(each).run(Duration.ofMillis(300), Duration.ofMillis(1_500)));
            }
            rounds.run(count);
            var report = new Report();
            rounds.medians().forEach(medians -> System.out.println(report.add(medians)));
            rounds.requireNoFailure();
            return 0;
        } finally {
            for (var each : opened) each.close();
            Bench.delete(folder);
        }
    }

    /** @param server the window and the writers, such as {@code 2ms/128} */
    static CassandraOptions optionsOf(String server) {
        var parts = server.split("/", 2);
        var options = CassandraOptions.standard()
                .with("concurrent_writes", parts[1])
                .with("write_request_timeout", "10s")
                .with("cas_contention_timeout", "10s");
        return parts[0].equals("batch")
                ? options.withCommitLogSync(CommitLogSync.BATCH)
                : options.withCommitLogSync(CommitLogSync.GROUP).with("commitlog_sync_group_window", parts[0]);
    }
}
