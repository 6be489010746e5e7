package dev.parvi.persistence.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.parvi.core.backup.BackupPlace;
import dev.parvi.core.backup.BackupPlace.Range;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class S3PlaceIT extends BackupPlaceContract {
    @TempDir
    static Path folder;

    private static @Nullable SeaweedServer started;

    /** Not once for the class, whose skipped tests would be missing from the reports. */
    @BeforeEach
    void start() throws IOException {
        if (started == null) started = SeaweedServer.start(folder);
    }

    @AfterAll
    static void stop() throws IOException {
        if (started != null) started.close();
    }

    private static SeaweedServer server() {
        return Objects.requireNonNull(started);
    }

    @Override
    BackupPlace open(String path) {
        return BackupPlace.open("s3://" + SeaweedServer.BUCKET + (path.isEmpty() ? "" : "/" + path), server().config());
    }

    @Override
    void put(String path) {
        server().put(path);
    }

    @Override
    List<String> names(String path) {
        var prefix = path.isEmpty() ? "" : path + "/";
        return server().keys(prefix).stream()
                .map(key -> key.substring(prefix.length()))
                .toList();
    }

    @Test
    void a_reader_needs_no_permission_to_write() throws IOException {
        put("read-only/000000000001.parvi");
        try (var place = open("read-only")) {
            S3Access.signInAs("reader", S3Access.SECRET);

            assertThat(place.range()).contains(new Range(1, 1));
            assertThat(place.read(1)).isPresent();
            assertThatIOException()
                    .isThrownBy(() -> place.create(2, CONTENT))
                    .withMessageContaining("denied access (403 AccessDenied)");
        }
    }

    @Test
    void wrong_credentials_are_reported_without_the_secret() {
        try (var place = open("denied")) {
            S3Access.signInAs("writer", "mistyped");

            assertThatIOException()
                    .isThrownBy(() -> place.read(1))
                    .withMessageContaining("denied access (403 SignatureDoesNotMatch)")
                    .withMessageNotContaining("mistyped");
        }
    }

    @Test
    void a_missing_bucket_is_not_an_empty_backup() {
        try (var place = BackupPlace.open("s3://missing/path", server().config())) {
            assertThatIOException().isThrownBy(place::range).withMessageEndingWith("has no bucket missing");
            assertThatIOException().isThrownBy(() -> place.read(1)).withMessageEndingWith("has no bucket missing");
            assertThatIOException().isThrownBy(() -> place.create(1, CONTENT));
        }
    }
}
