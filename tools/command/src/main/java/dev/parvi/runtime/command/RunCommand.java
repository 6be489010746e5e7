package dev.parvi.runtime.command;

import dev.parvi.runtime.Node;
import dev.parvi.runtime.code.EntityCatalog;
import dev.parvi.runtime.code.EntityJars;
import dev.parvi.runtime.code.UserCode;
import dev.parvi.runtime.command.options.LogSetup;
import dev.parvi.runtime.command.options.NodeOptions;
import dev.parvi.runtime.command.options.PathArguments;
import dev.parvi.runtime.config.Build;
import dev.parvi.runtime.config.LayeredSettings;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.StartFailure;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code parvi run} command: runs one node in this process. */
@Command(
        name = "run",
        description = "Runs one node. Further nodes with the same data folder join it.",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        optionListHeading = "%nOptions:%n",
        footer = {
            "",
            "The node serves the samples unless --entities names your own.",
            "",
            "Examples:",
            "  parvi run",
            "  parvi run --port 8082 --management-port 9082      joins the node above",
            "  parvi run --entities ./my-entities --data /var/lib/parvi",
            "  parvi run --set parvi.sharding.passivate-after=1m"
        })
final class RunCommand implements Callable<Integer> {
    private static final int TRAINED_PROCESSES = 200;

    @Mixin
    private NodeOptions options = new NodeOptions();

    @Option(names = "--stop-with-parent", hidden = true, description = "Drain when standard input ends.")
    private boolean stopWithParent;

    @Option(
            names = "--stop-when-ready",
            hidden = true,
            description = "Serve a few requests and stop, to record the classes that a start needs.")
    private boolean stopWhenReady;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    private final AtomicReference<@Nullable Node> running = new AtomicReference<>();
    private volatile BooleanSupplier flushLog = () -> true;
    private volatile BooleanSupplier stopStandby = () -> false;
    private volatile EntityJars jars = EntityJars.NONE;

    static LayeredSettings layers(List<String> arguments) {
        var command = new RunCommand();
        new CommandLine(command)
                .registerConverter(Path.class, PathArguments::convert)
                .parseArgs(arguments.toArray(String[]::new));
        return command.options.layers();
    }

    @Override
    public Integer call() {
        if (stopWithParent) watchParent();
        var layers = options.layers();
        var settings = NodeSettings.from(layers.effective());
        flushLog = LogSetup.installForNode(settings);
        try {
            if (!settings.entityFolders().isEmpty()) jars = EntityJars.copy(settings.entityFolders(), settings.data());
            return run(layers, UserCode.load(layers, EntityCatalog.loaderOrSamples(jars.folders())));
        } catch (RuntimeException failure) {
            jars.close();
            // The message of the failure would block too, if both outputs have the same reader.
            if (!flushLog.getAsBoolean())
                Runtime.getRuntime().halt(exitOf(failure).code());
            throw failure;
        } finally {
            jars.close();
            var _ = flushLog.getAsBoolean();
        }
    }

    private static StartFailure.Exit exitOf(RuntimeException failure) {
        return failure instanceof StartFailure explained ? explained.exit() : StartFailure.Exit.FAULT;
    }

    private int run(LayeredSettings layers, UserCode code) {
        Runtime.getRuntime().addShutdownHook(new Thread(this::drainAndHalt, "parvi-drain"));
        var config = EntityCatalog.servesSamples(jars.folders())
                ? NodeSettings.withBatches(layers.effective())
                : layers.effective();
        var node = Node.startOnAnyStore(config, code, stop -> stopStandby = stop);
        running.set(node);
        try {
            node.awaitReady();
            announce(node, layers);
            if (stopWhenReady)
                return serveFew(node, !NodeSettings.warmUp(layers.effective()).isZero());
            node.awaitTermination().ifPresent(failure -> {
                throw failure;
            });
            return StartFailure.Exit.OK.code();
        } finally {
            // The command ends with its own exit code afterwards.
            if (running.getAndSet(null) != null) node.close();
        }
    }

    /** Ends with exit code 0 instead of the JVM's 143, so that a supervisor can distinguish a stop from a crash. */
    private void drainAndHalt() {
        var node = running.getAndSet(null);
        var isOwnStop = node != null || stopStandby.getAsBoolean();
        var exit = node == null || node.stop() ? StartFailure.Exit.OK : StartFailure.Exit.FAULT;
        var _ = flushLog.getAsBoolean();
        if (!isOwnStop) return;
        jars.close();
        Runtime.getRuntime().halt(exit.code());
    }

    /** The pipe is closed whenever the parent process ends. */
    private void watchParent() {
        var thread = new Thread(
                () -> {
                    try {
                        while (System.in.read() >= 0) continue;
                    } catch (IOException e) {
                        LoggerFactory.getLogger(RunCommand.class).warn("Cannot read from the parent process", e);
                    }
                    System.exit(StartFailure.Exit.OK.code());
                },
                "parvi-parent");
        thread.setDaemon(true);
        thread.start();
    }

    /** A long training, which has a warm-up, also runs processes of the samples. */
    private static int serveFew(Node node, boolean isLong) {
        send(node.clientUrl() + "/" + node.shownTypes().get(0) + "/first", "");
        if (node.shownTypes().contains("account")) send(node.clientUrl() + "/account/first/deposit", "{\"amount\": 1}");
        for (var n = 0; n < TRAINED_PROCESSES && isLong && node.shownTypes().contains("wire"); n++) {
            send(node.clientUrl() + "/account/a" + n + "/deposit", "{\"amount\": 1}");
            send(node.clientUrl() + "/wire/w" + n + "/run", "{\"from\": \"a" + n + "\", \"to\": \"b\", \"amount\": 1}");
        }
        return StartFailure.Exit.OK.code();
    }

    private static void send(String url, String body) {
        try {
            var connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
            connection.setDoOutput(!body.isEmpty());
            if (!body.isEmpty()) connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
            connection.getResponseCode();
            connection.disconnect();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void announce(Node node, LayeredSettings layers) {
        if (LogSetup.isTerminal()) {
            banner(spec.commandLine().getOut(), node.clientUrl(), node, layers);
        } else {
            LoggerFactory.getLogger(RunCommand.class)
                    .info("Ready at {}, management {}", node.clientUrl(), node.managementUrl());
        }
    }

    /** @param url the address for clients */
    static void banner(PrintWriter out, String url, Node node, LayeredSettings layers) {
        var types = node.shownTypes();
        out.println();
        out.println("  Parvi " + Build.version());
        out.println();
        out.println("  clients     " + url);
        out.println("  management  " + node.managementUrl() + "/status");
        out.println("  console     " + node.managementUrl() + "/");
        out.println("  explore     " + url + "/docs");
        out.println("  store       " + storeOf(layers.settings()));
        out.println("  entities    " + String.join(", ", types));
        out.println();
        if (types.contains("account")) {
            out.println("  try         curl -X POST " + url + "/account/alice/deposit -d '{\"amount\": 100}'");
        } else {
            out.println("  try         curl -i " + url + "/" + types.get(0) + "/one");
        }
        out.println("  stop        Ctrl-C");
        out.println();
        out.flush();
    }

    private static String storeOf(List<LayeredSettings.Setting> settings) {
        return settings.stream()
                .filter(setting -> setting.key().equals("parvi.persistence.store"))
                .map(LayeredSettings.Setting::value)
                .findFirst()
                .orElse("");
    }
}
