package dev.parvi.core.copy;

import static dev.parvi.persistence.StoreClient.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EntityListing.EntityPage;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Record;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("unit")
final class TransferTest {
    @TempDir
    Path folder = Path.of("");

    private EventStore source = Stores.memory();
    private EventStore target = Stores.memory();

    @BeforeEach
    void open() {
        source = Stores.file(folder.resolve("source.db"));
        target = Stores.file(folder.resolve("target.db"));
    }

    @AfterEach
    void close() {
        source.close();
        target.close();
    }

    @Test
    void an_imported_store_is_equal_except_for_the_owner() {
        Stores.fill(source);
        var exported = export("");
        assertThat(exported).isEqualTo(new Totals(705, 2_100 + 3_200 + 3 + 18 + 2, 2));
        assertThat(importAll("")).isEqualTo(exported);
        assertThat(Stores.differences(source, target)).isEmpty();
        assertThat(get(target.claim("another", "there", false)).cluster()).isEqualTo("another");
    }

    @Test
    void an_export_may_be_compressed_with_gzip_and_other_changes_are_named() throws IOException {
        Stores.append(source, "a", "w", 25, 20);
        export("");
        var plain = Files.readAllBytes(file());
        Files.writeString(file(), "\uFEFFPARVIEX1", StandardCharsets.UTF_16LE);
        assertThatThrownBy(() -> importAll("")).hasMessageContaining("saved as text");
        try (var out = new ZipOutputStream(Files.newOutputStream(file()))) {
            out.putNextEntry(new ZipEntry("export"));
        }
        assertThatThrownBy(() -> importAll("")).hasMessageContaining("it is compressed");

        try (var out = new GZIPOutputStream(Files.newOutputStream(file()))) {
            out.write(plain);
        }
        importAll("");
        assertThat(Stores.differences(source, target)).isEmpty();
    }

    /** Simulates a Cassandra where the iteration has seen a write that was later discarded. */
    @Test
    void an_uncommitted_head_deletes_no_events() {
        Stores.append(source, "a", "w", 25, 20);
        var walked = (EventStore) Proxy.newProxyInstance(
                EventStore.class.getClassLoader(), new Class<?>[] {EventStore.class}, (self, method, arguments) -> {
                    if (method.getName().equals("entities"))
                        return CompletableFuture.completedFuture(
                                new EntityPage(List.of(new EntityExtent("a", 26, 0)), ""));
                    return method.invoke(source, arguments);
                });
        new Export(walked, "", Progress.silent()).toFile(file());
        importAll("");
        assertThat(Stores.differences(source, target)).isEmpty();
    }

    @Test
    void a_repeated_import_changes_nothing() {
        Stores.fill(source);
        export("");
        importAll("");
        var once = Stores.contents(target);
        importAll("");
        assertThat(Stores.contents(target)).isEqualTo(once);
    }

    @Test
    void an_entity_with_newer_events_is_unchanged() {
        Stores.append(source, "counter/3", "w", 4, 20);
        export("");
        importAll("");
        Stores.append(target, "counter/3", "later", 2, 10);
        importAll("");
        assertThat(Stores.contents(target).get("counter/3"))
                .extracting(contents -> contents.extent().head())
                .isEqualTo(6L);
    }

    @Test
    void a_different_entity_is_reported_and_unchanged() {
        Stores.append(source, "a/1", "w", 3, 10);
        Stores.append(target, "a/1", "another", 2, 10);
        requireRefusedAndUntouched("another a/1");
    }

    @Test
    void a_different_entity_with_newer_events_is_reported_and_unchanged() {
        Stores.append(source, "a/1", "w", 3, 10);
        Stores.append(target, "a/1", "another", 5, 10);
        requireRefusedAndUntouched("another a/1");
    }

    @Test
    void a_different_entity_keeps_events_that_are_deleted_in_the_export() {
        Stores.append(source, "a/1", "w", 30, 10);
        get(source.deleteTo("a/1", 12));
        Stores.append(target, "a/1", "another", 20, 10);
        requireRefusedAndUntouched("another a/1");
    }

    @ParameterizedTest
    @CsvSource({"7, cannot be compared", "12, cannot be compared", "20, another a/1"})
    void an_entity_whose_events_were_all_deleted_in_the_export_keeps_those_of_the_target(int events, String reason) {
        Stores.append(target, "a/1", "another", events, 10);
        Stores.append(source, "a/1", "w", 12, 10);
        get(source.deleteTo("a/1", 12));
        requireRefusedAndUntouched(reason);
    }

    @Test
    void later_deletions_are_repeated_in_the_target() throws Exception {
        Stores.append(source, "long/1", "first", 2_100, 20);
        export("");
        importAll("");
        get(source.deleteTo("long/1", 2_000));
        Stores.append(source, "long/1", "third", 40, 10);
        Files.delete(file());
        export("");
        importAll("");
        assertThat(Stores.differences(source, target)).isEmpty();
    }

    @Test
    void an_import_that_was_interrupted_within_deleted_events_continues() {
        Stores.fill(source);
        export("");
        var fillers = Collections.nCopies(5, new Record(ByteString.EMPTY, ""));
        get(target.append(new Append("deleted/some", 0, "parvi-import", fillers)));
        get(target.append(new Append("deleted/all", 0, "parvi-import", fillers)));
        get(target.deleteTo("deleted/all", 5));
        importAll("");
        assertThat(Stores.differences(source, target)).isEmpty();
    }

    @Test
    void one_type_can_be_exported_and_one_imported() {
        Stores.fill(source);
        assertThat(export("deleted/").entities()).isEqualTo(2);
        assertThat(importAll("deleted/s").entities()).isEqualTo(1);
        assertThat(Stores.contents(target)).containsOnlyKeys("deleted/some");
    }

    @Test
    void an_existing_file_is_not_overwritten() throws Exception {
        Files.writeString(file(), "precious");
        assertThatThrownBy(() -> export("")).isInstanceOf(TransferFailure.class).hasMessageContaining("already exists");
        assertThat(file()).hasContent("precious");
    }

    @Test
    void an_export_under_load_contains_a_gap_free_start_of_each_history() {
        var acknowledged = new ConcurrentHashMap<String, Long>();
        var isOver = new AtomicBoolean();
        var writers = IntStream.range(0, 4)
                .mapToObj(writer -> CompletableFuture.runAsync(() -> write(writer, acknowledged, isOver)))
                .toList();
        while (acknowledged.size() < 400) Thread.onSpinWait();
        var before = new ConcurrentHashMap<>(acknowledged);
        export("");
        isOver.set(true);
        writers.forEach(CompletableFuture::join);
        importAll("");

        var there = Stores.contents(target);
        assertThat(there).containsKeys(before.keySet().toArray(String[]::new));
        there.forEach((entity, contents) -> {
            var head = contents.extent().head();
            assertThat(head).as(entity).isBetween(before.getOrDefault(entity, 0L), acknowledged.get(entity));
            assertThat(contents.events()).as(entity).isEqualTo((int) head);
        });
    }

    private void write(int writer, ConcurrentHashMap<String, Long> acknowledged, AtomicBoolean isOver) {
        for (var n = 0; !isOver.get(); n++) {
            var entity = "counter/" + writer + "-" + n % 200;
            Stores.append(source, entity, "w", 1, 30);
            acknowledged.merge(entity, 1L, Long::sum);
        }
    }

    private void requireRefusedAndUntouched(String reason) {
        export("");
        var before = Stores.contents(target);
        assertThatThrownBy(() -> importAll(""))
                .isInstanceOf(TransferFailure.class)
                .hasMessageContaining(reason);
        assertThat(Stores.contents(target)).isEqualTo(before);
    }

    private Path file() {
        return folder.resolve("store.export");
    }

    private Totals export(String prefix) {
        return new Export(source, prefix, Progress.silent()).toFile(file());
    }

    private Totals importAll(String prefix) {
        return new Import(target, prefix, Progress.silent()).from(file());
    }
}
