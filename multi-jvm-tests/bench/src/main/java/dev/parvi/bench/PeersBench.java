package dev.parvi.bench;

import dev.parvi.bench.Wrk.Kind;
import dev.parvi.bench.peers.Processes;
import dev.parvi.bench.peers.Product;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares Parvi to what its users would choose instead. Prints a chart for the manual; the progress is on standard error. */
@Command(
        name = "peers",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        subcommands = TransferBench.class,
        description = "Compares commands and queries to those of other products. Leaves out what is not installed.")
final class PeersBench implements Callable<Integer> {
    static final List<Kind> KINDS = List.of(Kind.COMMAND, Kind.QUERY);

    @Option(
            names = "--peers",
            split = ",",
            defaultValue = "parvi,postgres,restate",
            description = "The products, of ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private List<Product> products = List.of();

    @Option(
            names = "--connections",
            split = ",",
            defaultValue = "1,64",
            description = "The numbers of connections (default: ${DEFAULT-VALUE}).")
    private List<Integer> connections = List.of();

    @Option(
            names = "--seconds",
            defaultValue = "6",
            description = "Seconds per measurement (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--turns",
            defaultValue = "3",
            description = "The number of times that each product is measured (default: ${DEFAULT-VALUE}).")
    private int turns;

    @Option(names = "--json", paramLabel = "FILE", description = "Write the results to this file as JSON.")
    private @Nullable Path json;

    @Override
    public Integer call() throws IOException, SQLException, InterruptedException {
        if (!Wrk.isInstalled()) {
            System.err.println("The benchmark needs wrk: apt-get install wrk");
            return 1;
        }
        var folder = Files.createTempDirectory("parvi-bench");
        try (var processes = new Processes(folder)) {
            var peers = start(processes);
            if (peers.isEmpty()) return 1;
            for (var peer : peers) {
                System.err.println(peer.product().title() + ": warming up");
                peer.warmUp(Duration.ofSeconds(seconds));
            }
            for (var turn = 1; turn <= turns; turn++) measure(peers, turn);
            System.out.print(report(peers).table());
            if (json != null) Files.writeString(json, report(peers).toJson());
            return 0;
        } finally {
            Bench.delete(folder);
        }
    }

    private List<MeasuredPeer> start(Processes processes) throws IOException, SQLException, InterruptedException {
        var peers = new ArrayList<MeasuredPeer>();
        for (var product : products) {
            var missing = product.missing();
            System.err.println(
                    product.title() + (missing.isEmpty() ? ": starting" : " is left out. Missing: " + missing));
            if (missing.isEmpty()) peers.add(MeasuredPeer.start(product, processes));
        }
        return peers;
    }

    /** Measures the products one after the other with each load, so that a change in the speed of the machine affects all. */
    private void measure(List<MeasuredPeer> peers, int turn) {
        for (var kind : KINDS) {
            for (var count : connections) {
                for (var peer : peers) {
                    var result = peer.measure(kind, count, Duration.ofSeconds(seconds));
                    System.err.printf(
                            Locale.ROOT,
                            "turn %d of %d: %s, %,.0f/s%n",
                            turn,
                            turns,
                            peer.name(kind, count),
                            result.rate());
                }
            }
        }
    }

    private Report report(List<MeasuredPeer> peers) {
        var report = new Report();
        for (var kind : KINDS)
            for (var count : connections) peers.forEach(peer -> report.add(peer.measurement(kind, count)));
        return report;
    }
}
