package dev.parvi.persistence.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import dev.parvi.core.backup.Backup;
import dev.parvi.core.backup.BackupPlace;
import dev.parvi.core.backup.Restore;
import dev.parvi.core.copy.Progress;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.JournalRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class S3RestoreIT {
    private static final String URL = "s3://" + SeaweedServer.BUCKET + "/shop";
    private static final String ENTITY = "account/alice";

    private final Random random = new Random(1);
    private Instant now = Instant.parse("2027-01-05T10:00:00Z");

    @Test
    void a_backup_in_a_bucket_has_one_writer_and_is_restored_by_a_reader(@TempDir Path folder) throws IOException {
        try (var server = SeaweedServer.start(folder);
                var place = BackupPlace.open(URL, server.config());
                var otherPlace = BackupPlace.open(URL, server.config());
                var source = memory();
                var earlier = memory();
                var latest = memory()) {
            // More than fits in one file.
            for (var n = 0; n < 20; n++) append(source, 500_000);
            try (var first = backup(source, place)) {
                cut(first);
                try (var second = backup(source, otherPlace)) {
                    append(source, 10);
                    cut(second);
                    assertThatThrownBy(() -> cut(first))
                            .hasMessageContaining("Another process writes the backup in " + URL);
                }
            }
            var time = now;
            try (var resumed = backup(source, place)) {
                append(source, 10);
                cut(resumed);
            }

            S3Access.signInAs("reader", S3Access.SECRET);
            new Restore(earlier, place, Progress.silent(), () -> now).run(time);
            new Restore(latest, place, Progress.silent(), () -> now).run(null);

            assertThat(events(latest)).hasSize(22).isEqualTo(events(source));
            assertThat(events(earlier)).isEqualTo(events(source).subList(0, 21));
        }
    }

    @Tag("nightly")
    @Test
    void small_files_are_merged_in_a_bucket(@TempDir Path folder) throws IOException {
        try (var server = SeaweedServer.start(folder);
                var place = BackupPlace.open(URL, server.config());
                var source = memory();
                var restored = memory();
                var backup = backup(source, place)) {
            for (var n = 0; n < 513; n++) {
                append(source, 10);
                cut(backup);
            }
            assertThat(backup.catchUp().isBroken()).isFalse();
            assertThat(server.keys("shop/"))
                    .contains("shop/merged/999999999999.parvi")
                    .hasSize(258);

            new Restore(restored, place, Progress.silent(), () -> now).run(null);

            assertThat(events(restored)).isEqualTo(events(source));
        }
    }

    private static EventStore memory() {
        return EventStore.open(ConfigFactory.parseString("parvi.persistence.store = \"memory:\"")
                .withFallback(ConfigFactory.load()));
    }

    private Backup backup(EventStore store, BackupPlace place) {
        return new Backup(store, place, Duration.ofDays(1), Progress.silent(), () -> now);
    }

    private void cut(Backup backup) {
        do now = now.plusSeconds(1);
        while (backup.advance().isEmpty());
    }

    private void append(EventStore store, int bytes) {
        var payload = new byte[bytes];
        random.nextBytes(payload);
        var event = EventRecord.newBuilder().setType("test.Event").setPayload(ByteString.copyFrom(payload));
        var record = new EventStore.Record(
                JournalRecord.newBuilder().setEvent(event).build().toByteString(), "");
        var append = new Append(ENTITY, store.head(ENTITY).join(), "writer", List.of(record));
        assertThat(store.append(append).join()).isInstanceOf(Appended.class);
    }

    /** Returns hashes, so that a difference is readable. */
    private static List<Integer> events(EventStore store) {
        var events = new ArrayList<StoredEvent>();
        store.replay(ENTITY, 1, Long.MAX_VALUE, Long.MAX_VALUE, events::add).join();
        return events.stream().map(StoredEvent::hashCode).toList();
    }
}
