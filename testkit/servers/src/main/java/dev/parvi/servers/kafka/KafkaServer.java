package dev.parvi.servers.kafka;

import dev.parvi.core.startup.LogTail;
import dev.parvi.core.startup.StartWait;
import dev.parvi.servers.UnixProcesses;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A real Kafka broker on 127.0.0.1, which is also its own controller. It ends at the latest with this process. If the folder was used before, it
 * has the previous data. Methods return when their effect is complete, and throw {@link KafkaFailure} if they fail.
 */
public final class KafkaServer implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final Duration START_MAX = Duration.ofMinutes(3);
    private static final Duration STOP_MAX = Duration.ofSeconds(20);
    /** Below the range for outgoing connections, because the ports must still be free when the broker restarts. */
    private static final int PORT_MIN = 18_000;

    private static final int PORT_MAX = 32_000;

    private final Path folder;
    private final int port;
    private final int securePort;
    private final List<String> command;
    private Process process;

    private KafkaServer(Path folder, int port, int securePort, @Nullable Path certificates) throws IOException {
        this.folder = folder.toAbsolutePath();
        this.port = port;
        this.securePort = securePort;
        var settings = this.folder.resolve("server.properties");
        this.command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx384m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                "-cp",
                classPath(),
                KafkaProcess.class.getName(),
                settings.toString(),
                this.folder.resolve("data").toString());
        Files.createDirectories(this.folder);
        var listeners = "PLAINTEXT://" + address() + (certificates == null ? "" : ",SASL_SSL://" + secureAddress());
        Files.writeString(
                settings, settings(listeners, freePort()) + (certificates == null ? "" : secureSettings(certificates)));
        this.process = launch();
    }

    /**
     * Starts a broker, and returns when clients can connect.
     *
     * @param port the port for clients; 0 for a free one
     */
    public static KafkaServer start(Path folder, int port) {
        return start(folder, port, null);
    }

    /**
     * Starts a broker that also accepts clients with TLS and SCRAM-SHA-512, at {@link #secureAddress}. It has no users yet, and creates no topics by
     * itself.
     *
     * @param certificates the folder with its {@code tls.crt} and {@code tls.key}
     */
    public static KafkaServer startSecure(Path folder, Path certificates) {
        return start(folder, 0, certificates);
    }

    private static KafkaServer start(Path folder, int port, @Nullable Path certificates) {
        try {
            if (port != 0 && !isFree(port))
                throw new KafkaFailure(
                        "Port " + port + " on " + HOST + " is not available: choose another, or 0 for a free one.");
            var server = new KafkaServer(folder, port == 0 ? freePort() : port, freePort(), certificates);
            server.awaitServing();
            return server;
        } catch (IOException failure) {
            throw new KafkaFailure("Kafka cannot be started in " + folder + ": " + failure + ".");
        }
    }

    /** Returns the address for clients, as {@code host:port}. */
    public String address() {
        return HOST + ":" + port;
    }

    /** Returns the address for clients with TLS and a login, as {@code host:port}. */
    public String secureAddress() {
        return HOST + ":" + securePort;
    }

    /** Returns the id of the process that runs or ran last. */
    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Ends the process with {@code kill -9}. */
    public void kill() {
        process.destroyForcibly();
        stopped();
    }

    /** Stops the process with {@code kill -STOP}. Its connections stay open without answers. Not supported on Windows. */
    public void freeze() {
        signal("STOP");
    }

    public void thaw() {
        signal("CONT");
    }

    /** Waits until the process has ended for any reason. */
    public void awaitEnd() throws InterruptedException {
        process.waitFor();
    }

    /** Stops the broker if it runs, and starts it with its data. */
    public void restart() {
        close();
        try {
            process = launch();
        } catch (IOException failure) {
            throw new KafkaFailure("Kafka cannot be started in " + folder + ": " + failure + ".");
        }
        awaitServing();
    }

    /** Stops the broker. Its data remains. */
    @Override
    public void close() {
        if (isAlive() && UnixProcesses.areSupported()) thaw();
        process.destroy();
        stopped();
    }

    private String settings(String listeners, int controllerPort) {
        return """
                process.roles=broker,controller
                node.id=1
                listeners=CLIENTS,CONTROLLER://HOST:OTHER
                controller.listener.names=CONTROLLER
                controller.quorum.voters=1@HOST:OTHER
                log.dirs=DATA
                num.partitions=4
                offsets.topic.num.partitions=4
                offsets.topic.replication.factor=1
                transaction.state.log.num.partitions=4
                transaction.state.log.replication.factor=1
                transaction.state.log.min.isr=1
                group.initial.rebalance.delay.ms=0
                """.replace("CLIENTS", listeners)
                .replace("HOST", HOST)
                .replace("OTHER", "" + controllerPort)
                .replace("DATA", asProperty(folder.resolve("data")));
    }

    private String secureSettings(Path certificates) throws IOException {
        var keys = folder.resolve("keys.pem");
        var pem = Files.readString(certificates.resolve("tls.key")) + Files.readString(certificates.resolve("tls.crt"));
        Files.writeString(keys, pem);
        return """
                listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT
                auto.create.topics.enable=false
                ssl.keystore.type=PEM
                ssl.keystore.location=KEYS
                sasl.enabled.mechanisms=SCRAM-SHA-512
                listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=\
                org.apache.kafka.common.security.scram.ScramLoginModule required;
                """.replace("KEYS", asProperty(keys));
    }

    private Process launch() throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
    }

    private void awaitServing() {
        var start = StartWait.of(process, START_MAX);
        while (!accepts()) {
            if (!isAlive()) throw new KafkaFailure("Kafka ended while it was starting; see " + log() + ".");
            var reason = start.whyGiveUp();
            if (reason.isPresent()) {
                kill();
                throw new KafkaFailure("Kafka did not start, and " + reason.get() + "; see " + log() + ".");
            }
            start.dueReport()
                    .ifPresent(report -> LoggerFactory.getLogger(KafkaServer.class)
                            .warn("Kafka {}; {}", report, LogTail.describe(log())));
        }
    }

    private boolean accepts() {
        try (var socket = new Socket(HOST, port)) {
            return socket.isConnected();
        } catch (IOException notYet) {
            pause();
            return false;
        }
    }

    private static void pause() {
        try {
            Thread.sleep(100);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KafkaFailure("Interrupted while Kafka was starting.");
        }
    }

    private void stopped() {
        try {
            if (!process.waitFor(STOP_MAX.toSeconds(), TimeUnit.SECONDS))
                process.destroyForcibly().waitFor();
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }

    private void signal(String name) {
        UnixProcesses.signal(name, List.of(process.toHandle()));
    }

    /** A backslash would begin an escape sequence in a file of properties. */
    private static String asProperty(Path path) {
        return path.toString().replace("\\", "\\\\");
    }

    private Path log() {
        return folder.resolve("kafka.log");
    }

    /** Returns the class path of the broker: Kafka and the class that starts it. */
    private static String classPath() {
        try {
            var ours = Path.of(KafkaServer.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            var jars = Path.of(System.getProperty(
                    "parvi.kafka.lib", ours.resolveSibling("kafka").toString()));
            if (!Files.isDirectory(jars))
                throw new KafkaFailure(
                        "Kafka is not in " + jars + ": fetch it with ./mvnw -pl runtime/kafka "
                                + "-am -Dmaven.test.skip -Dservers.phase=package package, and set its folder with -Dparvi.kafka.lib.");
            return ours + File.pathSeparator + jars.resolve("*");
        } catch (URISyntaxException e) {
            throw new IllegalStateException("The class path has an entry that is not a file", e);
        }
    }

    private static int freePort() {
        while (true) {
            var port = ThreadLocalRandom.current().nextInt(PORT_MIN, PORT_MAX);
            if (isFree(port)) return port;
        }
    }

    private static boolean isFree(int port) {
        try (var socket = new ServerSocket(port, 1, InetAddress.getByName(HOST))) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}
