package dev.parvi.persistence.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.backup.BackupPlace;
import dev.parvi.core.backup.BackupPlace.Range;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What every kind of {@link BackupPlace} guarantees. Paths are relative to a folder or a bucket, and each test has its own. */
abstract class BackupPlaceContract {
    static final byte[] CONTENT = "content".getBytes(UTF_8);

    abstract BackupPlace open(String path);

    /** Stores a file as another program would. */
    abstract void put(String path) throws IOException;

    /** Returns the names of all files in a folder. */
    abstract List<String> names(String path) throws IOException;

    @Test
    void a_new_place_is_empty() throws IOException {
        try (var place = open("new")) {
            assertThat(place.range()).isEmpty();
            assertThat(place.read(1)).isEmpty();
            place.delete(1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 20_000_000})
    void a_file_is_created_once_and_never_changes(int size) throws IOException {
        var content = new byte[size];
        new Random(size).nextBytes(content);
        try (var place = open("once-" + size);
                var other = open("once-" + size)) {
            assertThat(place.create(1, content)).isTrue();

            assertThat(place.create(1, content)).isFalse();
            assertThat(other.create(1, CONTENT)).isFalse();
            assertThat(other.read(1).orElseThrow()).isEqualTo(content);
            assertThat(names("once-" + size)).containsExactly("000000000001.parvi");
        }
    }

    @Test
    void one_of_concurrent_writers_creates_each_number() throws Exception {
        var writers = 3;
        var threads = Executors.newFixedThreadPool(writers);
        var start = new CyclicBarrier(writers);
        try (var one = open("race");
                var other = open("race")) {
            // Few, because SeaweedFS delays each loser by a second.
            for (var round = 1; round <= 6; round++) {
                var number = round;
                var calls = new ArrayList<Callable<Boolean>>();
                for (var writer = 0; writer < writers; writer++) {
                    var place = writer % 2 == 0 ? one : other;
                    var content = new byte[] {(byte) writer};
                    calls.add(() -> {
                        start.await();
                        return place.create(number, content);
                    });
                }
                var created = new ArrayList<Boolean>();
                for (var result : threads.invokeAll(calls)) created.add(result.get());

                assertThat(created).containsOnlyOnce(true);
                assertThat(one.read(number).orElseThrow()).containsExactly(created.indexOf(true));
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void the_range_follows_creates_and_deletes() throws IOException {
        try (var place = open("range")) {
            for (var number = 1; number <= 230; number++) place.create(number, CONTENT);
            assertThat(place.range()).contains(new Range(1, 230));

            place.delete(1);
            place.delete(230);
            assertThat(place.read(1)).isEmpty();
            assertThat(place.range()).contains(new Range(2, 229));

            place.create(999_999_999_999L, CONTENT);
            assertThat(place.range()).contains(new Range(2, 999_999_999_999L));
        }
    }

    @Test
    void merged_files_are_apart_and_a_search_can_begin_at_a_number() throws IOException {
        try (var place = open("apart")) {
            assertThat(place.merged().first()).isEmpty();
            place.create(1, new byte[0]);
            for (var number = 2; number <= 4; number++) place.create(number, CONTENT);
            place.merged().create(BackupPlace.NUMBER_MAX, CONTENT);
            place.merged().create(BackupPlace.NUMBER_MAX - 1, CONTENT);

            assertThat(place.merged().first()).contains(BackupPlace.NUMBER_MAX - 1);
            assertThat(place.merged().has(BackupPlace.NUMBER_MAX)).isTrue();
            assertThat(place.range(2)).contains(new Range(3, 4));
            assertThat(place.range(4)).isEmpty();
            assertThat(List.of(place.has(1), place.has(2), place.has(5))).containsExactly(false, true, false);
        }
    }

    @Test
    void other_files_and_other_backups_are_ignored() throws IOException {
        for (var name : List.of(
                ".hidden",
                "000000000009.parvi.bak",
                "7.parvi",
                "README",
                "000000000008/file",
                "inner/000000000009.parvi")) put("shared/" + name);
        for (var copy = 0; copy < 120; copy++) put("shared/000000000001.parvi." + copy);
        put("shared-too/000000000009.parvi");
        put("shared000000000009.parvi");
        try (var place = open("shared")) {
            assertThat(place.range()).isEmpty();

            place.create(2, CONTENT);
            place.create(3, CONTENT);
            assertThat(place.range()).contains(new Range(2, 3));

            place.create(1, CONTENT);
            assertThat(place.range()).contains(new Range(1, 3));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a/deep/path", "with two spaces", "a+b&c=d#e@f", "100%20"})
    void a_path_is_literal_and_a_trailing_slash_changes_nothing(String path) throws IOException {
        try (var place = open(path);
                var withSlash = open(path + "/")) {
            place.create(1, CONTENT);
            withSlash.create(2, CONTENT);

            assertThat(withSlash.read(1).orElseThrow()).isEqualTo(CONTENT);
            assertThat(place.range()).contains(new Range(1, 2));
            assertThat(names(path)).contains("000000000001.parvi", "000000000002.parvi");
            assertThat(withSlash).hasToString(place.toString());
            assertThat(place.toString()).endsWith(path);
        }
    }
}
