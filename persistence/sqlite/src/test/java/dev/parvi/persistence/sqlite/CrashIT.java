package dev.parvi.persistence.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.persistence.FeedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests that acknowledged events survive {@code kill -9} exactly once, with several writers to the same file. */
@Execution(ExecutionMode.CONCURRENT)
final class CrashIT {
    private static final int ENTITIES = 24;
    private static final int FEED_KILLS = 4;
    private static final long KILL_INTERVAL_NANOS = 300_000_000;

    @TempDir
    Path folder = Path.of("");

    @Test
    void every_acknowledged_revision_survives_kills_at_any_moment_exactly_once() throws Exception {
        killAtAnyMoment(10);
    }

    @Tag("nightly")
    @Test
    void every_acknowledged_revision_survives_hundreds_of_kills() throws Exception {
        killAtAnyMoment(200);
    }

    private void killAtAnyMoment(int killsMin) throws Exception {
        var seed = System.nanoTime();
        var random = new Random(seed);
        var processes = new WritingProcesses(folder, ENTITIES);
        var kills = 0;
        while (kills < killsMin) {
            var running = new ArrayList<WritingProcesses.Running>();
            for (var n = random.nextInt(3); n >= 0; n--) running.add(processes.start());
            for (var process : running) {
                // One in ten processes is killed while it opens the file and possibly repairs it.
                if (random.nextInt(10) != 0) process.awaitReady();
                Thread.sleep(random.nextInt(running.size() == 1 ? 350 : 200));
                process.kill();
                kills++;
            }
            try (var leftovers = Files.newDirectoryStream(folder, "sqlite-*")) {
                for (var leftover : leftovers) Files.delete(leftover);
            }
        }
        // The others may have been killed before their first commit.
        var last = processes.start();
        last.awaitLine("entity-");
        last.kill();
        var acknowledged = processes.verify();
        System.out.printf("%d kills, %d events acknowledged, all there once (seed %d)%n", kills, acknowledged, seed);
        assertThat(acknowledged).isPositive();
    }

    @Test
    void three_processes_on_one_file_fence_each_other_on_every_entity() throws Exception {
        var processes = new WritingProcesses(folder, ENTITIES);
        var running = new ArrayList<WritingProcesses.Running>();
        for (var n = 0; n < 3; n++) running.add(processes.start());
        for (var process : running) {
            process.awaitLine("entity-");
            process.awaitLine("fenced");
        }
        for (var process : running) process.end();
        assertThat(processes.verify()).isPositive();
    }

    /** The reader runs in this process, separate from the writers. Sometimes it restarts from its last cursor. */
    @Test
    void a_reader_of_the_feed_misses_no_events_of_killed_writers() throws Exception {
        var processes = new WritingProcesses(folder, ENTITIES);
        var delivered = new HashMap<String, String>();
        var cursor = "";
        for (var kills = 0; kills < FEED_KILLS; ) {
            var running = List.of(processes.start(), processes.start());
            for (var process : running) process.awaitReady();
            try (var store = SqliteStore.open(folder.resolve("store.db"), WritingProcess.settings())) {
                var reader = FeedReader.from(store, cursor, 100);
                for (var process : running) {
                    var end = System.nanoTime() + KILL_INTERVAL_NANOS;
                    while (System.nanoTime() < end) reader.next();
                    process.kill();
                    kills++;
                }
                reader.readToEnd(Duration.ofSeconds(30));
                collect(reader, delivered);
                cursor = reader.cursor();
            }
        }
        processes.verify();
        assertThat(delivered).containsAllEntriesOf(processes.acknowledged());
        System.out.printf("%d kills, %d events delivered in order%n", FEED_KILLS, delivered.size());
    }

    /** Each reader must continue after the previous one. */
    private static void collect(FeedReader reader, Map<String, String> delivered) {
        for (var entity : reader.entities()) {
            var next = 1L;
            while (delivered.containsKey(entity + " " + next)) next++;
            for (var event : reader.delivered(entity)) {
                assertThat(event.revision()).as(entity).isEqualTo(next++);
                var before = delivered.put(
                        entity + " " + event.revision(),
                        String.valueOf(event.record().hashCode()));
                assertThat(before).as("delivered twice").isNull();
            }
        }
    }

    @Test
    void the_check_itself_fails_when_an_acknowledged_event_is_missing() throws Exception {
        var processes = new WritingProcesses(folder, 1);
        var running = processes.start();
        running.awaitLine("entity-");
        running.end();
        assertThat(processes.verify()).isPositive();
        try (var connection = DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("store.db"))) {
            SqliteFile.execute(connection, "DELETE FROM event WHERE position = (SELECT max(position) FROM event)");
        }
        assertThatThrownBy(processes::verify).isInstanceOf(AssertionError.class).hasMessageContaining("entity-0");
    }
}
