package dev.parvi.bench;

import static dev.parvi.bench.SurveyTable.EARLIER;

import dev.parvi.bench.Installation.Node;
import dev.parvi.bench.peers.PeerRequest;
import dev.parvi.bench.peers.Processes;
import dev.parvi.client.ParviClient;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Times the features of one node through their interfaces, with a small and a large input, beside a floor. */
@Command(
        name = "survey",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Times each feature through each interface, on one node.")
final class Survey implements Callable<Integer> {
    enum Part {
        HTTP,
        GRPC,
        JAVA,
        TYPESCRIPT,
        SECURITY,
        LISTS,
        STREAMS,
        TIMERS,
        PROGRAMS,
        BACKLOGS,
        ENTITIES
    }

    @Parameters(description = "Any of ${COMPLETION-CANDIDATES}. Default: all.")
    private List<Part> parts = List.of(Part.values());

    @Option(
            names = "--parvi",
            paramLabel = "DIR",
            defaultValue = "${sys:parvi.installed}",
            description = "The installation. Default: the clone's installation.")
    private Path home = Path.of("");

    @Option(
            names = "--clone",
            paramLabel = "DIR",
            defaultValue = ".",
            description = "The clone with the TypeScript client.")
    private Path clone = Path.of("");

    @Option(
            names = "--earlier",
            arity = "2",
            paramLabel = "DIR",
            description = "Also another release: its installation, and its built clone for the clients.")
    private Path @Nullable [] earlier;

    @Option(names = "--store", description = "postgres or cassandra, for the parts before programs. Default: SQLite.")
    private @Nullable String store;

    @Option(names = "--seconds", defaultValue = "2", description = "Seconds for a turn (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--warm-seconds",
            defaultValue = "25",
            description = "Seconds of load for each node at first (default: ${DEFAULT-VALUE}).")
    private int warmSeconds;

    @Option(names = "--rounds", defaultValue = "5", description = "Turns of each load (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--keys",
            defaultValue = "1000",
            description = "Entities of a load; a large store has 100 events for each (default: ${DEFAULT-VALUE}).")
    private int keys;

    /** By the suffix of the names of their loads. */
    private final Map<String, Installation> releases = new LinkedHashMap<>();

    private final Deque<Node> nodes = new ArrayDeque<>();
    private final Deque<StartedStore> stores = new ArrayDeque<>();

    @Override
    public Integer call() throws Exception {
        if (!Wrk.isInstalled()) {
            System.err.println("The survey needs wrk: apt-get install wrk");
            return 1;
        }
        var folder = Files.createTempDirectory("parvi-bench");
        try {
            var parvi = new Installation(home.toAbsolutePath(), folder);
            releases.put("", parvi);
            if (earlier != null)
                releases.put(
                        EARLIER,
                        new Installation(
                                earlier[0].toAbsolutePath(), Files.createDirectory(folder.resolve("earlier"))));
            if (parts.stream().anyMatch(part -> part.compareTo(Part.PROGRAMS) < 0)) measureCalls(parvi);
            if (parts.contains(Part.PROGRAMS)) measurePrograms(parvi);
            if (parts.contains(Part.BACKLOGS)) measureBacklogs();
            if (parts.contains(Part.ENTITIES)) measureEntities(folder);
            return 0;
        } finally {
            stopNodes();
            Bench.delete(folder);
        }
    }

    private void measureCalls(Installation parvi) throws IOException, ReflectiveOperationException {
        var table = new SurveyTable();
        var grpcPort = TestNode.freePort();
        var node = warm(
                start(
                        parvi,
                        "calls",
                        List.of("--set=parvi.http.echo-route=on", "--set=parvi.http.grpc-port=" + grpcPort)),
                List.of());
        var events = new SurveyedEvents(table, keys, Duration.ofSeconds(seconds));
        var calls = new SurveyedCalls(table, parvi, node, keys, Duration.ofSeconds(seconds));
        try (var client = ParviClient.connect(URI.create(node.url()));
                var grpc = GrpcDeposits.to(grpcPort, keys)) {
            calls.addFloors();
            if (parts.contains(Part.HTTP)) calls.addHttp();
            if (parts.contains(Part.GRPC)) calls.addGrpc(grpc);
            if (parts.contains(Part.JAVA)) calls.addJava(client);
            if (parts.contains(Part.TYPESCRIPT)) calls.addTypeScript(clone, node, "");
            if (parts.contains(Part.SECURITY)) addSignedIn(parvi, calls);
            if (parts.contains(Part.LISTS)) calls.addLists();
            if (parts.contains(Part.STREAMS)) events.addStreams(node, client);
            if (parts.contains(Part.TIMERS)) {
                var timed = warm(start(parvi, "timers", SurveyedEvents.QUICK_ALARMS), List.of());
                events.addTimers(timed, ParviClient.connect(URI.create(timed.url())));
            }
            var other = releases.get(EARLIER);
            if (other != null && earlier != null) {
                var old = warm(start(other, "calls", List.of()), List.of());
                if (parts.contains(Part.JAVA)) calls.addEarlierJava(earlier[1], other, old);
                if (parts.contains(Part.TYPESCRIPT)) calls.addTypeScript(earlier[1], old, EARLIER);
            }
            table.printRates(rounds);
        }
        stopNodes();
    }

    private void addSignedIn(Installation parvi, SurveyedCalls calls) throws IOException {
        parvi.run(parvi.command("dev", "certificates"));
        var values = parvi.run(parvi.command("token", "bench", "--role", "teller"))
                .lines()
                .map(line -> line.split(": +", 2)[1])
                .toList();
        var secure = start(
                parvi,
                "secure",
                List.of(
                        "--set=parvi.http.tls.folder=" + parvi.folder().resolve("data/certificates/node"),
                        "--set=parvi.security.clients=signed-in",
                        "--set=parvi.security.tokens="
                                + Files.writeString(parvi.folder().resolve("tokens"), values.get(1))));
        calls.addSignedIn(warm(secure, List.of("Authorization: Bearer " + values.get(0))), values.get(0));
    }

    /** Each node gets a server of its own. */
    private Node start(Installation release, String data, List<String> options) {
        var all = new ArrayList<>(options);
        if (store != null) {
            stores.push(StartedStore.of(store, release.folder().resolve(data + "-store")));
            stores.element().settings().forEach(setting -> all.add("--set=" + setting));
        }
        return release.start(data, all.toArray(String[]::new));
    }

    private Node warm(Node node, List<String> headers) {
        nodes.push(node);
        System.err.println("warming up " + node.url());
        node.load(64)
                .send(new Wrk(node.url(), PeerRequest.DEPOSIT, keys, "w", headers), Duration.ofSeconds(warmSeconds));
        return node;
    }

    private void measurePrograms(Installation parvi) {
        var table = new SurveyTable();
        var floor = "java -version";
        table.add(floor, "", () -> parvi.time(List.of(Processes.JAVA, "-version")));
        releases.forEach((suffix, release) -> {
            var node = release.start("asked");
            nodes.push(node);
            table.add("start, to the first command" + suffix, floor, () -> {
                try (var started = release.start("start-" + System.nanoTime())) {
                    return started.start();
                }
            });
            table.add("parvi version" + suffix, floor, () -> release.time(release.command("version")));
            for (var words : List.of("check", "explain account/first", "processes"))
                table.add(
                        "parvi " + words + suffix,
                        floor,
                        () -> release.time(release.command((words + " --node " + node.managementUrl()).split(" "))));
            table.add(
                    "parvi history" + suffix,
                    floor,
                    () -> release.time(release.command("history", "account/first", "--data", "asked")));
        });
        table.printTimes(rounds);
        stopNodes();
    }

    private void measureBacklogs() {
        var copies = new SurveyTable();
        var webhooks = new SurveyTable();
        for (int events : List.of(10 * keys, 100 * keys))
            releases.forEach((suffix, release) -> {
                var backlogs = new SurveyedBacklogs(release, keys, events);
                var data = backlogs.fill();
                if (suffix.isEmpty()) backlogs.addCopies(copies, data);
                var floor = "consumer, backlog of " + events;
                webhooks.add(floor + suffix, "", () -> backlogs.consumer(data));
                webhooks.add("webhook, backlog of " + events + suffix, floor, () -> backlogs.webhook(data));
            });
        webhooks.printColdRates((rounds + 1) / 2);
        copies.printTimes((rounds + 1) / 2);
    }

    private void measureEntities(Path folder) {
        var report = new Report();
        try (var node = MeasuredNode.start(folder.resolve("memory"), List.of())) {
            node.awaitAnswer("GET", "/account/first", "");
            report.add(new Memory(node, 20 * keys).run());
        }
        var cold = new ColdActivation(folder, Math.max(2, keys / 50));
        report.add(cold.withSnapshots());
        report.add(cold.withoutSnapshots());
        System.out.print(report.table());
    }

    private void stopNodes() {
        while (!nodes.isEmpty()) nodes.pop().close();
        while (!stores.isEmpty()) stores.pop().close();
    }
}
