package dev.parvi.persistence.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.typesafe.config.Config;
import dev.parvi.entity.NotServing;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoreClient;
import dev.parvi.persistence.sql.SqlStore;
import dev.parvi.protobuf.Risk;
import dev.parvi.tasks.BackgroundTask;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.sqlite.JDBC;

/** Starts processes that write to the same file, and compares their acknowledged events to the content of the file. */
final class WritingProcesses {
    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

    private final Path folder;
    private final Path file;
    private final int entities;
    private final List<Path> outputs = new ArrayList<>();

    WritingProcesses(Path folder, int entities) {
        this.folder = folder;
        this.file = folder.resolve("store.db");
        this.entities = entities;
    }

    Running start() throws IOException {
        var output = folder.resolve("output-" + outputs.size());
        outputs.add(output);
        var process = new ProcessBuilder(
                        JAVA.toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Xmx128m",
                        "-Xshare:auto",
                        "-Dorg.sqlite.tmpdir=" + folder,
                        "-cp",
                        classPath(),
                        WritingProcess.class.getName(),
                        file.toString(),
                        String.valueOf(entities))
                .redirectOutput(output.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        return new Running(process, output);
    }

    /**
     * Verifies that every acknowledged revision exists once with the right bytes and was acknowledged to only one writer, that keys are
     * found, and that the entries in indexes are those of the last event. Returns the number of revisions.
     */
    int verify() throws IOException, SQLException {
        var acknowledged = acknowledged();
        var stored = stored();
        assertThat(stored).containsAllEntriesOf(acknowledged);
        try (var connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                var statement = connection.createStatement();
                var rows = statement.executeQuery("PRAGMA integrity_check")) {
            assertThat(rows.getString(1)).isEqualTo("ok");
        }
        return acknowledged.size();
    }

    /** Returns the hashes of the acknowledged records by entity and revision. */
    Map<String, String> acknowledged() throws IOException {
        var all = new HashMap<String, String>();
        for (var output : outputs) {
            var text = Files.readString(output, StandardCharsets.UTF_8);
            var whole = text.substring(0, text.lastIndexOf('\n') + 1);
            for (var line :
                    whole.lines().filter(any -> any.startsWith("entity-")).toList()) {
                var hash = line.lastIndexOf(' ');
                var before = all.put(line.substring(0, hash), line.substring(hash + 1));
                assertThat(before).as("acknowledged twice: %s", line).isNull();
            }
        }
        return all;
    }

    private Map<String, String> stored() {
        var all = new HashMap<String, String>();
        try (var store = SqliteStore.open(file, WritingProcess.settings())) {
            var client = new StoreClient(store);
            for (var number = 0; number < entities; number++) {
                var entity = "entity-" + number;
                var events = client.replay(entity);
                for (var event : events)
                    all.put(
                            entity + " " + event.revision(),
                            String.valueOf(event.record().hashCode()));
                if (events.isEmpty()) continue;
                // A sample: the step has no common divisor with the size of a batch of keys.
                for (var n = events.size() - 1; n >= 0; n -= 7)
                    assertThat(client.find(entity, events.get(n).record().toStringUtf8()))
                            .as("the key of an event of %s", entity)
                            .containsExactly(events.get(n).revision());
                assertThat(StoreClient.get(store.lists().orElseThrow().of(entity)))
                        .as("entries of %s", entity)
                        .isEqualTo(WritingProcess.entries(
                                events.get(events.size() - 1).record()));
            }
        }
        return all;
    }

    private static String classPath() {
        return Stream.of(
                        WritingProcess.class,
                        EventStore.class,
                        SqlStore.class,
                        SqliteProvider.class,
                        NotServing.class,
                        BackgroundTask.class,
                        Risk.class,
                        ByteString.class,
                        Config.class,
                        Logger.class,
                        JDBC.class)
                .map(WritingProcesses::location)
                .distinct()
                .collect(Collectors.joining(java.io.File.pathSeparator));
    }

    private static String location(Class<?> type) {
        try {
            return Path.of(type.getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString();
        } catch (URISyntaxException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** A running process. */
    record Running(Process process, Path output) {
        void awaitReady() throws InterruptedException, IOException {
            while (Files.size(output) == 0 && process.isAlive()) Thread.sleep(2);
        }

        /** Returns when the process has printed a whole line that begins like this. */
        void awaitLine(String prefix) throws InterruptedException, IOException {
            var line = Pattern.compile("^" + prefix + ".*\n", Pattern.MULTILINE).asPredicate();
            while (!line.test(Files.readString(output))) {
                assertThat(process.isAlive())
                        .as("the process has ended without \"%s\"", prefix)
                        .isTrue();
                Thread.sleep(10);
            }
        }

        /** Kills the process with SIGKILL. */
        void kill() throws InterruptedException {
            process.destroyForcibly().waitFor();
        }

        void end() throws InterruptedException, IOException {
            process.getOutputStream().close();
            assertThat(process.waitFor()).isZero();
        }
    }
}
