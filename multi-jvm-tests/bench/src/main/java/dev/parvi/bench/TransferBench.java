package dev.parvi.bench;

import dev.parvi.bench.peers.Bank;
import dev.parvi.bench.peers.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares a transfer, from its request to its stored end, to that of other products. The progress is on standard error. */
@Command(
        name = "transfers",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description =
                "Compares transfers on PostgreSQL to those of DBOS and Restate. Leaves out what is not installed.")
final class TransferBench implements Callable<Integer> {
    private static final int CLIENTS_MAX = 32;

    @Option(
            names = "--peers",
            split = ",",
            defaultValue = "process,consumer,dbos,restate",
            description =
                    "The services (default: ${DEFAULT-VALUE}). The first two are Parvi's samples wire and transfer.")
    private List<Bank.Kind> kinds = List.of();

    @Option(
            names = "--beside",
            paramLabel = "NAME=COMMAND",
            description =
                    "Also measure the first service with this installed command parvi, such as that of an earlier release.")
    private Map<String, Path> builds = new LinkedHashMap<>();

    @Option(
            names = "--warm-seconds",
            defaultValue = "90",
            description = "Seconds of load for each service before it is measured (default: ${DEFAULT-VALUE}).")
    private int warmSeconds;

    @Option(names = "--seconds", defaultValue = "2", description = "Seconds per turn (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(names = "--turns", defaultValue = "11", description = "Turns of each service (default: ${DEFAULT-VALUE}).")
    private int turns;

    @Option(names = "--count", description = "Count the commits and round trips of a transfer instead.")
    private boolean counts;

    @Option(names = "--json", paramLabel = "FILE", description = "Write the results to this file as JSON.")
    private @Nullable Path json;

    private final Report report = new Report();

    @Override
    public Integer call() throws IOException, SQLException, InterruptedException {
        if (!builds.isEmpty() && !Set.of(Bank.Kind.PROCESS, Bank.Kind.CONSUMER).contains(kinds.get(0))) {
            System.err.println("--beside needs process or consumer as the first of --peers");
            return 2;
        }
        var folder = Files.createTempDirectory("parvi-bench");
        try (var processes = new Processes(folder)) {
            var banks = new ArrayList<MeasuredBank>();
            for (var kind : kinds) {
                var missing = counts && kind == Bank.Kind.RESTATE ? "a database to count in" : kind.missing();
                System.err.println(kind + (missing.isEmpty() ? ": starting" : " is left out. Missing: " + missing));
                if (missing.isEmpty()) banks.add(start(kind.toString(), kind, null, processes));
            }
            for (var build : builds.entrySet())
                banks.add(start(build.getKey(), kinds.get(0), build.getValue(), processes));
            if (!counts) compare(banks);
            banks.forEach(MeasuredBank::requireBalances);
            if (json != null) Files.writeString(json, report.toJson());
            return banks.isEmpty() ? 1 : 0;
        } finally {
            Bench.delete(folder);
        }
    }

    private MeasuredBank start(String name, Bank.Kind kind, @Nullable Path parvi, Processes processes)
            throws IOException, SQLException, InterruptedException {
        var others = ProcessHandle.current().children().toList();
        var bank = Bank.start(kind, parvi, processes, counts);
        var servers = ProcessHandle.current().children().filter(child -> !others.contains(child));
        var measured = new MeasuredBank(name, bank, servers.toList());
        var relay = bank.relay();
        if (relay != null) System.out.println(report.add(measured.count(relay)));
        return measured;
    }

    private void compare(List<MeasuredBank> banks) {
        for (var bank : banks) {
            System.err.println(bank.name() + ": warming up");
            bank.measure(CLIENTS_MAX, Duration.ZERO, Duration.ofSeconds(warmSeconds));
        }
        var rounds = new Rounds();
        var numbers = List.of(CLIENTS_MAX, 1);
        for (var clients : numbers)
            for (var bank : banks)
                rounds.add(
                        bank.name() + " c=" + clients,
                        () -> bank.measure(clients, Duration.ofMillis(500), Duration.ofSeconds(seconds)));
        rounds.run(turns);
        for (var medians : rounds.medians()) report.add(medians);
        System.out.print(report.table());
        for (var clients : numbers)
            for (var other : banks.stream().skip(1).toList()) {
                var first = banks.get(0).name() + " c=" + clients;
                var ratio = rounds.ratio(first, other.name() + " c=" + clients, "per s");
                System.out.println("| rate of " + first + ", relative to " + other.name() + " | " + ratio + " |");
            }
        rounds.requireNoFailure();
    }
}
