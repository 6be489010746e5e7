package dev.parvi.testkit.drill;

import dev.parvi.entity.Entity;
import dev.parvi.entity.text.Passwords;
import dev.parvi.runtime.code.EntityCatalog;
import dev.parvi.runtime.code.UserCode;
import dev.parvi.runtime.config.LayeredSettings;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.StartFailure;
import dev.parvi.testkit.cluster.TestStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** The options of {@code parvi drill}. */
final class DrillOptions {
    private static final Duration DURATION = Duration.ofMinutes(5);
    private static final Duration DURATION_MIN = Duration.ofSeconds(10);
    private static final Duration DURATION_MAX = Duration.ofHours(24);
    private static final Duration INTERVAL_MIN = Duration.ofMillis(20);
    private static final int NODES_MAX = 9;
    private static final int SEEDS = 1_000_000;
    /** Entities of the samples with consumers. Their accepted commands always store an event, and they accept each scheduled command. */
    private static final List<String> SAMPLES = List.of("account", "reminder", "transfer");

    /** The sample whose entities can be deleted. */
    private static final String DELETABLE_SAMPLE = "playback";

    private static final Map<String, TestStore> SERVERS =
            Map.of("postgres", TestStore.POSTGRES, "cassandra", TestStore.CASSANDRA);

    @Option(names = "--seed", paramLabel = "N", description = "Seed of the faults and requests. Default: random")
    private @Nullable Long seed;

    @Option(names = "--minutes", paramLabel = "N", description = "Duration of the faults. Default: 5")
    private @Nullable Long minutes;

    @Option(names = "--seconds", paramLabel = "N", description = "Duration in seconds, instead of --minutes.")
    private @Nullable Long seconds;

    @Option(names = "--nodes", paramLabel = "N", defaultValue = "3", description = "Number of nodes. Default: 3")
    private int nodes;

    @Option(names = "--clients", paramLabel = "N", defaultValue = "8", description = "Number of clients. Default: 8")
    private int clients;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Maximum number of random requests a second, of all clients together. Default: 50 per client")
    private @Nullable Integer rate;

    @Option(
            names = "--ids",
            paramLabel = "N",
            defaultValue = "40",
            description = "Number of entities of each type. Default: 40")
    private int ids;

    @Option(names = "--entities", paramLabel = "DIR", description = "Folder with jars of entities. May be repeated.")
    private List<Path> folders = new ArrayList<>();

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description =
                    "Entity type to use. May be repeated. Default: all types of the jars, or account, playback, reminder and transfer without jars")
    private List<String> types = new ArrayList<>();

    @Option(
            names = "--send",
            paramLabel = "COMMAND",
            description = "Command to send, such as 'deposit {\"amount\": 1}', instead of generated requests."
                    + " May be repeated.")
    private List<String> sends = new ArrayList<>();

    @Option(
            names = "--only",
            paramLabel = "FAULT",
            description = "Kind of fault, such as kill-one. May be repeated. Default: all that this machine supports")
    private List<String> only = new ArrayList<>();

    @Option(
            names = "--store",
            paramLabel = "STORE",
            description = "postgres or cassandra: the drill starts a server, which may fail as well. Otherwise the"
                    + " URL of an empty store. Default: the embedded store, in a new file")
    private @Nullable String store;

    @Option(
            names = "--servers",
            paramLabel = "N",
            defaultValue = "1",
            description = "Servers of --store cassandra, 1 or 3. Default: 1")
    private int servers;

    @Option(names = "--report", paramLabel = "FILE", description = "File for the report. Default: drill-<seed>.html")
    private @Nullable Path report;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "Setting of the nodes. May be repeated.")
    private Map<String, String> settings = new LinkedHashMap<>();

    private final Set<String> secrets = new HashSet<>();

    /** Returns the code that judges what the nodes have stored. Throws {@link StartFailure} if it lacks a setting. */
    UserCode code() {
        var layers = LayeredSettings.of(System.getenv(), List.of(), settings).requireConnectors();
        var loader = EntityCatalog.loaderOrSamples(folders);
        var problems = new ArrayList<String>();
        var all = new ArrayList<>(layers.settings());
        all.addAll(UserCode.settings(layers, loader, LoggerFactory.getLogger(DrillOptions.class)::warn, problems::add));
        if (!problems.isEmpty()) throw StartFailure.usage(String.join(" ", problems));
        for (var setting : all) if (setting.value().contains(Passwords.MASK)) secrets.add(setting.key());
        return UserCode.withConsumerNames(layers, loader);
    }

    /** Returns the file of the report. Fails before the drill if it cannot be written. */
    Path report() {
        var file = Objects.requireNonNullElseGet(report, () -> Path.of("drill-" + seed() + ".html"));
        var parent = file.toAbsolutePath().getParent();
        if (parent == null || !Files.isDirectory(parent))
            throw StartFailure.usage("--report " + file + ": there is no folder " + parent + '.');
        if (Files.isDirectory(file)) throw StartFailure.usage("--report " + file + " is a folder, not a file.");
        if (!Files.isWritable(Files.exists(file) ? file : parent))
            throw StartFailure.usage("--report " + file + " cannot be written.");
        return file;
    }

    /**
     * @param arguments the command line as typed
     */
    Plan toPlan(List<Entity<?, ?>> entities, Path folder, List<String> arguments) {
        requireBetween("--nodes", nodes, 1, NODES_MAX);
        requireBetween("--clients", clients, 1, 200);
        requireBetween("--ids", ids, 1, 10_000);
        if (servers != 1 && (servers != 3 || !"cassandra".equals(store)))
            throw StartFailure.usage("--servers must be 1, or 3 with --store cassandra, but is " + servers + '.');
        if (String.valueOf(store).startsWith("memory:"))
            throw StartFailure.usage(
                    "--store memory: is lost when its node ends; a drill needs a store that survives.");
        var requests = DrillRequests.of(entities, wanted(entities), sends);
        return new Plan(
                seed(),
                command(arguments),
                duration(),
                nodes,
                kinds(),
                clients,
                interval(),
                ids,
                requests,
                storeDescription(),
                server(),
                servers,
                LayeredSettings.of(System.getenv(), List.of(), keys(folder)).effective(),
                nodeArguments(),
                url() == null ? "" : "drill-" + Long.toString(System.currentTimeMillis() / 1000, 36) + '-',
                folder,
                folders.isEmpty() ? SAMPLES : List.of());
    }

    private String storeDescription() {
        if (store == null) return "the embedded store, one file";
        if (servers > 1) return servers + " servers of " + store + ", started by the drill";
        return SERVERS.containsKey(store) ? store + ", started by the drill" : Passwords.location(store);
    }

    /** Returns the kind of store server that the drill starts, if any. */
    private @Nullable TestStore server() {
        var server = store == null ? null : SERVERS.get(store);
        if (server != null && !server.missing().isEmpty())
            throw StartFailure.of(
                    StartFailure.Exit.MACHINE,
                    NodeSettings.sentence("Missing for --store " + store + ": " + server.missing()));
        return server;
    }

    /** Returns the URL of an existing store, if one was given. */
    private @Nullable String url() {
        return store == null || SERVERS.containsKey(store) ? null : store;
    }

    private List<FaultKind> kinds() {
        var all = Arrays.asList(FaultKind.values());
        if (only.isEmpty()) return all;
        var options = all.stream().map(FaultKind::option).toList();
        for (var name : only)
            if (!options.contains(name))
                throw StartFailure.usage(
                        "--only " + name + " is unknown; parvi drill --list shows all kinds of faults.");
        var chosen = all.stream().filter(kind -> only.contains(kind.option())).toList();
        for (var kind : chosen)
            if (!kind.fits(nodes))
                throw StartFailure.usage("--only " + kind.option() + " needs more than " + nodes + " nodes.");
        return chosen;
    }

    long seed() {
        if (seed == null) seed = (long) new SecureRandom().nextInt(SEEDS);
        return seed;
    }

    Duration duration() {
        if (minutes != null && seconds != null) throw StartFailure.usage("--minutes and --seconds exclude each other.");
        var duration = minutes != null ? minutes(minutes) : seconds != null ? Duration.ofSeconds(seconds) : DURATION;
        if (duration.compareTo(DURATION_MIN) < 0 || duration.compareTo(DURATION_MAX) > 0)
            throw StartFailure.usage("A drill takes from " + DURATION_MIN.toSeconds() + " seconds to "
                    + DURATION_MAX.toHours() + " hours.");
        return duration;
    }

    private Duration interval() {
        if (rate == null) return INTERVAL_MIN;
        requireBetween("--rate", rate, 1, 10_000);
        return Duration.ofSeconds(clients).dividedBy(rate);
    }

    private static Duration minutes(long minutes) {
        return Duration.ofMinutes(Math.min(Math.max(minutes, 0), DURATION_MAX.toMinutes() + 1));
    }

    private static void requireBetween(String option, int value, int min, int max) {
        if (value < min || value > max)
            throw StartFailure.usage(option + " must be between " + min + " and " + max + ", but is " + value + '.');
    }

    /** Returns the chosen types. The default is all types of the given jars, or the sample entity if there are none. */
    private List<String> wanted(List<Entity<?, ?>> entities) {
        if (!types.isEmpty()) return types;
        if (folders.isEmpty())
            return Stream.concat(SAMPLES.stream(), Stream.of(DELETABLE_SAMPLE)).toList();
        var ours = DrillOptions.class.getClassLoader();
        return entities.stream()
                .filter(entity -> entity.getClass().getClassLoader() != ours)
                .map(entity -> entity.type().name())
                .toList();
    }

    private Map<String, String> keys(Path folder) {
        var keys = new LinkedHashMap<>(settings);
        keys.put("parvi.node.data", folder.toString());
        var url = url();
        if (url != null) keys.put("parvi.persistence.store", url);
        return keys;
    }

    private List<String> nodeArguments() {
        var arguments = new ArrayList<String>();
        for (var each : folders) arguments.addAll(List.of("--entities", each.toString()));
        settings.forEach((key, value) -> arguments.addAll(List.of("--set", key + '=' + value)));
        var url = url();
        if (url == null) return arguments;
        arguments.addAll(List.of("--store", url));
        // With the same cluster name, the next drill is accepted as the owner of this store.
        if (!settings.containsKey("parvi.node.cluster")) arguments.addAll(List.of("--set", "parvi.node.cluster=drill"));
        return arguments;
    }

    private String command(List<String> arguments) {
        var all = new ArrayList<>(List.of("parvi", "drill"));
        if (arguments.stream().noneMatch(each -> each.startsWith("--seed"))) all.addAll(List.of("--seed", "" + seed()));
        all.addAll(arguments);
        return all.stream().map(this::masked).map(DrillOptions::quoted).collect(Collectors.joining(" "));
    }

    /** The report shows the command, and is passed on. */
    private String masked(String argument) {
        for (var key : secrets)
            for (var start : List.of(key + "=", "--set=" + key + "="))
                if (argument.startsWith(start)) return start + Passwords.MASK;
        return Passwords.maskedValue(argument);
    }

    /** Quotes a word for a shell if necessary. */
    private static String quoted(String word) {
        return word.matches("[A-Za-z0-9_./:=@%+,-]+") ? word : '\'' + word.replace("'", "'\\''") + '\'';
    }
}
