package dev.parvi.runtime.command;

import dev.parvi.runtime.ask.LoadCommand;
import dev.parvi.runtime.command.options.LogSetup;
import dev.parvi.runtime.command.options.NodeOptions;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.Ports;
import dev.parvi.runtime.config.StartFailure;
import dev.parvi.runtime.project.DevServer;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code parvi dev} command: serves the project in this folder while its author changes it. Has tools for development as subcommands. */
@Command(
        name = "dev",
        description = "Runs the entities of the project in this folder, and reloads them when a file is saved.",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        commandListHeading = "%nCommands:%n",
        optionListHeading = "%nOptions:%n",
        subcommands = {DevCassandraCommand.class, DevKafkaCommand.class, DevCertificatesCommand.class, LoadCommand.class
        },
        footer = {
            "",
            "A reload after an edit of a Java file takes about a second. It takes several seconds if Maven or",
            "Gradle must run: after an edit of a .proto file, a build file, another module, or with Gradle a",
            "resource. They run after every edit if the project has Kotlin, annotation processors, further",
            "arguments or source folders for the compiler, or an encoding other than UTF-8. Gradle also runs",
            "for a toolchain of another Java version, and for your own tasks that classes depends on.",
            "",
            "In a build with several modules, the command also builds, watches and serves the modules that this",
            "one depends on, without mvn install. It uses the wrapper at the root of the build. At the root, it",
            "serves the only module with Parvi code. If a Maven profile lists the module, activate the profile",
            "in .mvn/maven.config. If the aggregator is neither above the module nor its parent, start at the",
            "aggregator: from the module, Maven finds only the installed versions of the others.",
            "",
            "Examples:",
            "  parvi dev",
            "  parvi dev --port 8090",
            "  parvi dev cassandra --nodes 3",
            "  parvi dev kafka",
            "  parvi dev certificates",
            "  parvi dev load http://127.0.0.1:8080"
        })
final class DevCommand implements Callable<Integer> {
    @Mixin
    private NodeOptions options = new NodeOptions();

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Override
    public Integer call() throws InterruptedException {
        var layers = options.layers();
        var settings = NodeSettings.from(layers.effective());
        LogSetup.installForDevelopment(settings.log(), settings.name(), DevServer.CLASS_LOADER);
        var out = spec.commandLine().getOut();
        var server = new DevServer(
                Path.of(""),
                layers,
                line -> {
                    out.println(line);
                    out.flush();
                },
                (node, clients) -> RunCommand.banner(out, Ports.url("http", clients), node, layers));
        var running = new AtomicReference<@Nullable DevServer>(server);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> closeAndHalt(running), "parvi-drain"));
        try {
            server.run();
            return StartFailure.Exit.OK.code();
        } finally {
            // The command ends with its own exit code afterwards.
            if (running.getAndSet(null) != null) server.close();
        }
    }

    /** Ends with exit code 0 after Ctrl-C. */
    private static void closeAndHalt(AtomicReference<@Nullable DevServer> running) {
        var server = running.getAndSet(null);
        if (server == null) return;
        server.close();
        Runtime.getRuntime().halt(StartFailure.Exit.OK.code());
    }
}
