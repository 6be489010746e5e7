package dev.parvi.runtime.project;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.runtime.Node;
import dev.parvi.runtime.code.EntityCatalog;
import dev.parvi.runtime.code.EntityJars;
import dev.parvi.runtime.code.ListedClasses;
import dev.parvi.runtime.code.UserCode;
import dev.parvi.runtime.config.Hosting;
import dev.parvi.runtime.config.LayeredSettings;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.Ports;
import dev.parvi.runtime.config.ServiceSettings;
import dev.parvi.runtime.config.StartFailure;
import dev.parvi.runtime.risks.RiskSettings;
import dev.parvi.runtime.risks.StartRisks;
import dev.parvi.tasks.Daemons;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Serves the entities of a project, always with the newest code that compiles. All data is kept. */
public final class DevServer implements AutoCloseable {
    /** The name of the class loaders of the project's code. */
    public static final String CLASS_LOADER = "project";

    private static final int NAMES_MAX = 3;

    private final LayeredSettings layers;
    private final Config config;
    private final Consumer<String> output;
    private final BiConsumer<Node, InetSocketAddress> announcement;
    private final EntityJars jars;
    private final ProjectFiles files;
    private final String subject;
    private final ToolRun toolRun;
    private final ProjectBuild build;
    private final ConnectionForwarder forwarder;

    private volatile @Nullable Node node;
    /** The code of the newest node that started; null before the first. */
    private @Nullable ListedClasses served;

    private @Nullable ProjectClassLoader servedVersion;

    private volatile boolean isClosing;

    /**
     * Listens on the client port.
     *
     * @param project the folder of a Maven or Gradle project, or of one of its modules
     * @param layers the settings of the node
     * @param output shows a line to the author
     * @param announcement receives the first node and the client address
     */
    public DevServer(
            Path project,
            LayeredSettings layers,
            Consumer<String> output,
            BiConsumer<Node, InetSocketAddress> announcement) {
        var start = project.toAbsolutePath().normalize();
        var folder = ServedModule.in(start);
        this.subject = folder.equals(start) ? "the project" : "the module " + start.relativize(folder);
        var config = RiskSettings.forThrowawayData(layers.effective());
        this.layers = layers;
        // The classes have no manifest, and parvi new names the folder like the artifact.
        this.config = ConfigFactory.parseResources(DevServer.class, "node.conf")
                .withFallback(ServiceSettings.withName(config, Objects.toString(folder.getFileName(), "")));
        this.output = output;
        this.announcement = announcement;
        var http = NodeSettings.reading(() -> HttpSettings.from(config));
        Ports.requireFree(http.host(), http.port(), "parvi.http");
        // The node itself listens on loopback, behind the forwarder.
        new StartRisks(layers.effective()).requireSafePorts(Hosting.PROCESS, List.of());
        this.forwarder = listen(new InetSocketAddress(http.host(), http.port()));
        var settings = NodeSettings.from(config);
        this.jars = settings.entityFolders().isEmpty()
                ? EntityJars.NONE
                : EntityJars.copy(settings.entityFolders(), settings.data());
        this.files = new ProjectFiles(Thread::sleep);
        this.toolRun = new ToolRun(folder);
        var tool = Files.exists(folder.resolve(ProjectFiles.POM))
                ? new MavenRun(folder, start, toolRun)
                : new GradleRun(folder, toolRun);
        this.build = new ProjectBuild(folder, tool, files, EntityCatalog.loader(jars.folders()), output);
    }

    private static ConnectionForwarder listen(InetSocketAddress address) {
        try {
            return ConnectionForwarder.listen(address);
        } catch (IOException failure) {
            throw StartFailure.of(StartFailure.Exit.MACHINE, "Cannot listen on " + address + ": " + failure + ".");
        }
    }

    /** Serves until the process ends. Throws {@link StartFailure} if a node cannot start for a reason outside the project. */
    public void run() throws InterruptedException {
        output.accept("Building " + subject);
        reload();
        while (true) {
            var changed = files.awaitChange();
            long began = System.nanoTime();
            if (reload())
                printLine("reloaded " + names(changed)
                        + String.format(Locale.ROOT, " in %.1f s", (System.nanoTime() - began) / 1e9));
        }
    }

    private boolean reload() throws InterruptedException {
        if (node == null) forwarder.hold();
        try {
            serve(build.build());
            return true;
        } catch (BuildFailure failure) {
            if (node == null) forwarder.refuse();
            printLine(failure.lines());
            printLine(node == null ? "Nothing runs; waiting for a change." : "The previous code still runs.");
            return false;
        }
    }

    /** Serves this version, and releases the one that does not run afterwards. */
    private synchronized void serve(ProjectClassLoader version) throws BuildFailure {
        if (isClosing) return;
        try {
            replace(listed(version));
        } catch (BuildFailure failure) {
            version.deregisterDrivers();
            throw failure;
        }
        if (servedVersion != null) servedVersion.deregisterDrivers();
        servedVersion = version;
    }

    private static ListedClasses listed(ClassLoader code) throws BuildFailure {
        try {
            return ListedClasses.of(code);
        } catch (StartFailure failure) {
            throw new BuildFailure(failure.sentence());
        }
    }

    /** Stops the node, and starts one with this code. Starts the previous code again if that fails. */
    private void replace(ListedClasses code) throws BuildFailure {
        forwarder.hold();
        // The instances of the previous code are closed before new ones open the same files and ports.
        stop();
        var isCreated = false;
        try {
            var instances = UserCode.load(layers, code, List.of());
            isCreated = true;
            start(instances);
        } catch (RuntimeException | LinkageError failure) {
            stop();
            if (served != null) start(UserCode.load(layers, served, List.of()));
            else if (isCreated && failure instanceof StartFailure) throw failure;
            throw new BuildFailure(reason(failure));
        }
        served = code;
    }

    private void start(UserCode instances) {
        var started = Node.start(config, instances);
        node = started;
        started.awaitReady();
        started.endQuarantines();
        forwarder.forwardTo(started.http());
        if (served == null) announcement.accept(started, forwarder.address());
        Daemons.of("parvi-node-end", () -> reportEnd(started)).start();
    }

    /** Entities can end a node, for example with an error of the JVM. */
    private void reportEnd(Node started) {
        var reason = started.awaitTermination();
        synchronized (this) {
            if (node != started) return;
            forwarder.refuse();
            node = null;
            printLine(reason.map(StartFailure::sentence).orElse("The node has ended.")
                    + " It starts again after the next change.");
        }
    }

    private void stop() {
        var stopped = node;
        node = null;
        if (stopped != null) stopped.close();
    }

    @Override
    public void close() {
        isClosing = true;
        toolRun.stop();
        synchronized (this) {
            stop();
        }
        jars.close();
    }

    private void printLine(String line) {
        if (!isClosing) output.accept(line);
    }

    private static String names(List<Path> changed) {
        if (changed.size() > NAMES_MAX) return changed.size() + " files";
        return changed.stream()
                .map(file -> file.getFileName().toString().replaceFirst("\\.(?:java|kt)$", ""))
                .collect(Collectors.joining(", "));
    }

    private static String reason(Throwable failure) {
        var cause = failure;
        while (cause.getCause() != null) cause = cause.getCause();
        var hasSentence = cause instanceof RuntimeException && cause.getMessage() != null;
        return NodeSettings.sentence(hasSentence ? cause.getMessage() : cause.toString());
    }
}
