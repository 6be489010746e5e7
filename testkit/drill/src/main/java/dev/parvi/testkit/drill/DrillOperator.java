package dev.parvi.testkit.drill;

import com.google.protobuf.Value;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.PersistenceSettings;
import dev.parvi.runtime.command.Parvi;
import dev.parvi.testkit.cluster.StoreServer;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.harness.Sender;
import dev.parvi.testkit.harness.Sender.Meaning;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Carries out what operators do on purpose, with the commands and routes that the manual gives them. For use by one thread. */
final class DrillOperator {
    private static final int DELETIONS_EACH = 3;
    private static final Duration ANSWER_MAX = Duration.ofMinutes(3);
    private static final Duration COMMAND_MAX = Duration.ofMinutes(15);
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final String SQLITE = "sqlite:";
    private static final String STORE = "parvi.persistence.store";

    private final TestCluster cluster;
    private final @Nullable StoreServer server;
    private final RandomRequests workload;
    private final Plan plan;
    private final DrillLog log;
    private Config config;
    /** The settings of the store that the nodes use now. */
    private Map<String, String> store;

    private int restores;
    private int releases;

    /**
     * @param server the server of the store, if the drill has started one
     * @param config the settings with which the nodes have started
     */
    DrillOperator(
            TestCluster cluster, @Nullable StoreServer server, Config config, RandomRequests workload, DrillLog log) {
        this.cluster = cluster;
        this.server = server;
        this.config = config;
        this.workload = workload;
        this.plan = workload.plan();
        this.log = log;
        this.store =
                server == null ? Map.of(STORE, PersistenceSettings.from(config).store()) : server.settings();
    }

    /** Returns the settings of the nodes, with the store that they use now. */
    Config config() {
        return config;
    }

    /** Throws an {@link IllegalStateException} with a sentence if the task fails. */
    void perform(Task task, long seed) throws InterruptedException {
        switch (task) {
            case RESET -> reset(new Random(seed));
            case RESTORE -> restore();
            case DELETE -> delete(new Random(seed));
            case RELEASE -> release();
        }
    }

    private void reset(Random random) throws InterruptedException {
        log.fault("reset consumers to first");
        var view = manage("/consumers", "", random);
        var consumers = view.json().getFieldsOrDefault("consumers", Value.getDefaultInstance());
        for (var consumer : consumers.getListValue().getValuesList()) {
            var name = consumer.getStructValue().getFieldsOrThrow("name").getStringValue();
            manage("/consumers/reset/" + name, "first", random);
        }
    }

    /** Sends a request to the management ports of random nodes, until one succeeds. */
    private Sender.Answer manage(String path, String body, Random random) throws InterruptedException {
        var until = System.nanoTime() + ANSWER_MAX.toNanos();
        while (true) {
            var node = cluster.nodes().get(random.nextInt(plan.nodes()));
            var answer = workload.clients().sender().manage(node.managementUrl() + path, body);
            if (answer.meaning() == Meaning.DONE) return answer;
            if (System.nanoTime() > until) throw new IllegalStateException(path + " got " + answer.summary());
            Thread.sleep(PAUSE.toMillis());
        }
    }

    private void restore() throws InterruptedException {
        log.fault("restore an export into a new store");
        var file = plan.folder().resolve("backup.parvi");
        var name = "restored_" + ++restores;
        var next = server == null
                ? Map.of(STORE, SQLITE + file(store).resolveSibling(name + ".db"))
                : server.newStore(name);
        try {
            Files.deleteIfExists(file);
            parvi(store, "export", file.toString());
            parvi(next, "import", file.toString());
            parvi(next, "store", "resume");
            // The simulated disk is small.
            if (server == null) Files.delete(file(store));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        store = next;
        config = ConfigFactory.parseMap(next).withFallback(config);
        cluster.set(next);
    }

    private static Path file(Map<String, String> store) {
        return Path.of(store.getOrDefault(STORE, SQLITE).substring(SQLITE.length()));
    }

    private void parvi(Map<String, String> settings, String verb, String... arguments)
            throws IOException, InterruptedException {
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var command = new ArrayList<>(List.of(java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Parvi.class.getName()));
        command.addAll(List.of(verb));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--data", plan.folder().toString()));
        settings.forEach((key, value) -> command.addAll(List.of("--set", key + '=' + value)));
        var output = plan.folder().resolve(verb + '-' + restores + ".log");
        var process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            if (!process.waitFor(COMMAND_MAX.toSeconds(), TimeUnit.SECONDS) || process.exitValue() != 0)
                throw new IllegalStateException("parvi " + verb + " has failed; its output is in " + output);
        } finally {
            process.destroyForcibly();
        }
    }

    /** An id cannot be used again, so the lower half of the ids is never deleted. */
    private void delete(Random random) {
        var kept = plan.ids() / 2;
        for (var type : plan.requests().deletableTypeNames())
            for (var n = 0; n < DELETIONS_EACH; n++) {
                var id = plan.idPrefix() + (kept + random.nextInt(plan.ids() - kept));
                log.fault("delete " + new EntityName(type, id));
                workload.delete(type, id);
            }
    }

    private void release() {
        var version = ++releases + ".0.0";
        log.fault("release " + version);
        cluster.set(Map.of("pekko.cluster.app-version", version));
    }

    /** The tasks of an operator. */
    enum Task {
        /** All consumers start again with the first event. */
        RESET,
        /** The store is exported and imported into a new one, which nodes use from their next start. No node may run. */
        RESTORE,
        /** Some entities of each deletable type are deleted, while clients use them. */
        DELETE,
        /** Nodes have a higher version from their next start, so that shards move to restarted nodes only. */
        RELEASE
    }
}
