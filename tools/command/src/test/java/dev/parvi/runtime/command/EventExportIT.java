package dev.parvi.runtime.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import dev.parvi.core.logs.Logs;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.EventCheckpoint;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.Expiry;
import dev.parvi.protobuf.Tombstone;
import dev.parvi.runtime.test.v1.Added;
import dev.parvi.runtime.test.v1.CounterEvent;
import dev.parvi.servers.postgres.PostgresServer;
import dev.parvi.testkit.rings.TemporaryRing;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventExportIT {
    @TempDir
    Path folder;

    private final Map<String, String> settings = new HashMap<>();
    private final StringWriter err = new StringWriter();
    private int runs;

    @BeforeEach
    void useSqlite() {
        set("store", "sqlite:" + folder.resolve("parvi.db"));
    }

    @Test
    void it_continues_on_sqlite() throws IOException {
        try (var store = open()) {
            continues(store);
        }
    }

    @Tag("features")
    @Test
    void it_continues_on_postgres_with_a_role_that_may_only_select() throws Exception {
        try (var server = PostgresServer.startNew()) {
            set("store", server.url());
            set("postgres.password-file", server.passwordFile().toString());
            try (var store = open()) {
                server.execute(
                        "CREATE ROLE analyst LOGIN PASSWORD '" + PostgresServer.PASSWORD + "';"
                                + " GRANT USAGE ON SCHEMA parvi TO analyst; GRANT SELECT ON ALL TABLES IN SCHEMA parvi TO analyst");
                var url = server.url().replace(PostgresServer.USER + "@", "analyst@");
                assertThat(url).contains("analyst");
                set("store", url);
                continues(store);
            }
        }
    }

    @Tag("features")
    @Test
    void it_continues_on_cassandra() throws IOException {
        set("store", TemporaryRing.shared().freshUrl());
        try (var store = open()) {
            continues(store);
        }
    }

    private void continues(EventStore store) throws IOException {
        store.claim("test", "host", false).join();
        append(store, "counter/a", added());
        assertThat(exported())
                .containsExactly(
                        "{'entity':'counter/a','revision':1,'time':'1970-01-01T00:00:00Z','kind':'event','method':'Add','event':{'added':{'amount':'5'}}}");
        assertThat(exported()).isEmpty();

        var hundred = Collections.nCopies(100, StoredEvents.toRecord(added().build()));
        for (var n = 0; n < 25; n++)
            store.append(new Append("counter/" + n, 0, "test", hundred)).join();
        assertThat(exported("--private"))
                .hasSize(2_500)
                .doesNotHaveDuplicates()
                .allMatch(line -> line.contains("secret"));

        var checkpoint =
                added().setCheckpoint(EventCheckpoint.getDefaultInstance()).setForgotten(2);
        append(store, "counter/a", checkpoint);
        append(store, "counter/a", checkpoint);
        store.deleteTo("counter/a", 2).join();
        append(store, "counter/1", Logs.event(Tombstone.getDefaultInstance()));
        append(store, "counter/2", Logs.event(Expiry.getDefaultInstance()).setForgotten(101));
        append(store, "counter/3", added());
        append(store, "counter/3", checkpoint.setForgotten(102));
        assertThat(exported())
                .hasSize(4)
                .noneMatch(line -> line.contains("'entity':'counter/3','revision':101"))
                .anyMatch(line -> line.endsWith("'earlierRemoved':true,'erasedBefore':2}"))
                .anyMatch(line -> line.endsWith("'kind':'deleted','erasedBefore':101}"))
                .anyMatch(line -> line.endsWith("'kind':'expired','erasedBefore':101}"));
    }

    @Test
    void unreadable_events_fail_the_export_or_are_marked() throws IOException {
        try (var store = open()) {
            append(store, "other/a", added());
            refused("there is no code for its type");
            assertThat(exported("--allow-unreadable"))
                    .singleElement()
                    .asString()
                    .contains("'kind':'unreadable'");

            store.append(new Append(
                            "counter/b", 0, "test", List.of(new EventStore.Record(ByteString.copyFromUtf8("?"), ""))))
                    .join();
            refused("parvi verify");
            assertThat(exported("--allow-unreadable"))
                    .singleElement()
                    .asString()
                    .contains("is not readable");

            var field15 = ByteString.copyFrom(new byte[] {15 << 3, 1});
            append(store, "counter/c", added().setPayload(added().getPayload().concat(field15)));
            assertThat(exported()).singleElement().asString().contains("'unknownFields':true");
            assertThat(err.toString()).contains("1 event with fields");
        }
    }

    @Test
    void it_refuses_an_existing_file_and_a_cursor_that_does_not_fit() throws IOException {
        try (var store = open()) {
            append(store, "counter/a", added());
        }
        exported();
        assertThat(run()).isNotZero();
        assertThat(err.toString()).contains("already exists");
        refused("another --type", "--type", "counter");
        refused("--resume", "--resume");

        set("store", "sqlite:" + folder.resolve("restored.db"));
        try (var store = open()) {
            append(store, "counter/b", added());
            refused("restored to an earlier state");
            store.claim("test", "host", false).join();
            refused("from another store");
        }
        Files.writeString(folder.resolve("cursor"), "");
        refused("is not the cursor");
    }

    private void refused(String reason, String... options) {
        runs++;
        assertThat(run(options)).isNotZero();
        assertThat(err.toString()).contains(reason);
        assertThat(folder.toFile().list()).noneMatch(name -> name.equals(runs + ".jsonl") || name.endsWith(".part"));
    }

    private List<String> exported(String... options) throws IOException {
        runs++;
        assertThat(run(options)).as(err::toString).isZero();
        return Files.readString(folder.resolve(runs + ".jsonl"))
                .replace('"', '\'')
                .lines()
                .toList();
    }

    private int run(String... options) {
        err.getBuffer().setLength(0);
        var arguments = new ArrayList<>(List.of(
                "export",
                folder.resolve(runs + ".jsonl").toString(),
                "--events",
                "--cursor=" + folder.resolve("cursor")));
        arguments.addAll(List.of(options));
        settings.forEach((key, value) -> arguments.addAll(List.of("--set", key + "=" + value)));
        return Parvi.commandLine()
                .setOut(new PrintWriter(new StringWriter()))
                .setErr(new PrintWriter(err, true))
                .execute(arguments.toArray(String[]::new));
    }

    private void set(String key, String value) {
        settings.put("parvi.persistence." + key, value);
    }

    private EventStore open() {
        var config = ConfigFactory.parseMap(settings).withFallback(ConfigFactory.load());
        EventStore.migrate(config);
        return EventStore.open(config);
    }

    private static EventRecord.Builder added() {
        return Logs.event(CounterEvent.newBuilder()
                        .setAdded(Added.newBuilder().setAmount(5).setNote("secret"))
                        .build())
                .setMethod("Add")
                .setTimeMillis(0);
    }

    private static void append(EventStore store, String entity, EventRecord.Builder event) {
        store.append(new Append(
                        entity, store.head(entity).join(), "test", List.of(StoredEvents.toRecord(event.build()))))
                .join();
    }
}
