package dev.parvi.testkit.onejvm;

import dev.parvi.runtime.Node;
import dev.parvi.runtime.code.EntityCatalog;
import dev.parvi.runtime.code.ListedClasses;
import dev.parvi.runtime.code.UserCode;
import dev.parvi.runtime.command.Parvi;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.StartFailure;
import dev.parvi.runtime.risks.RiskSettings;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node in this JVM. Its main thread does the same as the process of {@code parvi run}, and ends last. */
final class JvmNode implements TestNode {
    private static final Logger LOG = LoggerFactory.getLogger(JvmNode.class);
    private static final Duration END_MAX = Duration.ofSeconds(90);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final int KILLED = 128 + 9;

    private final Launch launch;
    private final Relays relays;
    private final Function<Launch, JvmNode> restart;
    private final NodeThreadGroup threads;
    private final CountDownLatch over = new CountDownLatch(1);
    private final long startedNanos = System.nanoTime();
    private volatile @Nullable Node node;
    private volatile int exitCode;
    private volatile boolean isKilled;

    private JvmNode(Launch launch, Relays relays, Function<Launch, JvmNode> restart, NodeThreadGroup threads) {
        this.launch = launch;
        this.relays = relays;
        this.restart = restart;
        this.threads = threads;
    }

    /** Starts a node that the others reach through a relay. Does not wait until it is ready. */
    static JvmNode start(Launch launch, Relays relays, Function<Launch, JvmNode> restart) throws IOException {
        var port = TestNode.freePort();
        var reachedAt = relays.open(launch.name(), port);
        var threads = new NodeThreadGroup(
                launch.cluster(),
                launch.name(),
                NodeLog.appendTo(launch.log(), launch.name()),
                uid -> relays.enter(launch.name(), uid));
        var node = new JvmNode(launch, relays, restart, threads);
        threads.start("main", () -> node.run(launch.settings(reachedAt, port)));
        return node;
    }

    private void run(List<String> arguments) {
        try {
            exitCode = serve(arguments);
        } catch (StartFailure failure) {
            LOG.error(failure.sentence());
            exitCode = failure.exit().code();
        } catch (RuntimeException | LinkageError fault) {
            LOG.error("The node failed", fault);
            exitCode = StartFailure.Exit.FAULT.code();
        } finally {
            // Removes everything that would disappear with a process.
            relays.sever(launch.name());
            threads.awaitEnd(LOG);
            threads.close();
            over.countDown();
        }
    }

    private int serve(List<String> arguments) {
        var layers = Parvi.settingsOfRun(arguments).layers();
        var loader = EntityCatalog.loaderOrSamples(
                NodeSettings.from(layers.effective()).entityFolders());
        var started = Node.start(
                NodeSettings.withBatches(RiskSettings.forThrowawayData(layers.effective())),
                UserCode.load(layers, ListedClasses.of(loader), launch.doubles()));
        node = started;
        try {
            started.awaitReady();
            LOG.info("Ready at {}, management {}", url(), managementUrl());
            started.awaitTermination().ifPresent(failure -> {
                throw failure;
            });
            return StartFailure.Exit.OK.code();
        } finally {
            started.close();
        }
    }

    @Override
    public boolean isAlive() {
        return over.getCount() > 0;
    }

    @Override
    public int exitCode() {
        if (isAlive()) throw new IllegalThreadStateException("node " + launch.name() + " has not ended");
        return isKilled ? KILLED : exitCode;
    }

    @Override
    public String url() {
        return "http://127.0.0.1:" + launch.port();
    }

    @Override
    public String managementUrl() {
        return "http://127.0.0.1:" + launch.managementPort();
    }

    @Override
    public Duration sinceStart() {
        return Duration.ofNanos(System.nanoTime() - startedNanos);
    }

    @Override
    public Path log() {
        return launch.log();
    }

    /**
     * Closes its connections to other nodes and its port for them. Then stops the actor system without the phases of a shutdown: the node
     * hands nothing over and notifies no other node.
     */
    @Override
    public void kill() {
        end();
        awaitEnd();
    }

    /** Starts to kill the node without waiting for its end. */
    void end() {
        if (!isAlive()) return;
        isKilled = true;
        relays.sever(launch.name());
        threads.crash();
    }

    /** Repeats the kill, because a node that is killed during its start may create its actor system only later. */
    void awaitEnd() {
        var deadline = System.nanoTime() + END_MAX.toNanos();
        if (!isAlive()) return;
        try {
            while (!over.await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                if (System.nanoTime() > deadline)
                    throw new IllegalStateException("node " + launch.name() + " does not end:\n" + logged());
                end();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public int terminate() {
        var started = node;
        if (started == null) kill();
        else threads.start("terminate", started::close);
        try {
            if (!over.await(END_MAX.toSeconds(), TimeUnit.SECONDS)) kill();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return -1;
        }
        return exitCode();
    }

    @Override
    public TestNode restart() {
        kill();
        return restart.apply(launch);
    }

    /** The parameters of a node, which it keeps when it is restarted. */
    record Launch(
            String cluster,
            String name,
            int port,
            int managementPort,
            Path log,
            List<String> arguments,
            List<Object> doubles) {
        /**
         * Other nodes use the port of the relay; the node itself listens on another one.
         *
         * @param reachedAt the port of the relay
         */
        List<String> settings(int reachedAt, int port) {
            var all = new ArrayList<>(arguments);
            all.addAll(List.of("--set", "pekko.remote.artery.canonical.port=" + reachedAt));
            all.addAll(List.of("--set", "pekko.remote.artery.bind.port=" + port));
            return all;
        }
    }
}
