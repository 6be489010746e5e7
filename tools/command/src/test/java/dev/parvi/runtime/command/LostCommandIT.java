package dev.parvi.runtime.command;

import static dev.parvi.persistence.StoreClient.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.core.JsonFactory;
import com.google.protobuf.ByteString;
import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.outcomes.RemovedKeys;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoreSettings;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.persistence.StoredRole;
import dev.parvi.protobuf.EventCause;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OutcomeRecord;
import dev.parvi.protobuf.PlannedStep;
import dev.parvi.protobuf.PlannedSteps;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessIntervention;
import dev.parvi.protobuf.StoreRole;
import dev.parvi.protobuf.StoredRejection;
import dev.parvi.protobuf.Tombstone;
import dev.parvi.runtime.test.v1.AddRequest;
import dev.parvi.runtime.test.v1.Added;
import dev.parvi.runtime.test.v1.Count;
import dev.parvi.runtime.test.v1.CounterEvent;
import dev.parvi.servers.postgres.PostgresServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares real stores whose histories have forked. */
class LostCommandIT {
    private static final long CUT = Instant.parse("2027-01-05T10:41:00Z").toEpochMilli();
    private static final long GENERATION = 500_000;
    private static final String A = "counter/a";
    private static final String ASK = "Its request is not in the public fields of its events: ask its sender.";

    @TempDir
    Path folder;

    private EventStore old;
    private EventStore current;
    private String out = "";
    private String err = "";

    @BeforeEach
    void open() {
        old = EventStore.open(StoreSettings.configOn(folder.resolve("old.db")));
        current = EventStore.open(StoreSettings.configOn(folder.resolve("new.db")));
        var role = StoreRole.newBuilder().setGeneration(GENERATION).setLostSinceMillis(CUT);
        get(get(StoredRole.read(current)).replace(current, role.build()));
    }

    @AfterEach
    void close() {
        old.close();
        current.close();
    }

    /** The clients of real nodes keep the list. */
    @Test
    void the_list_equals_what_clients_got_after_the_copy() throws Exception {
        var first = Files.createDirectory(folder.resolve("first"));
        var second = folder.resolve("second");
        Files.createDirectories(second.resolve("data"));
        var expected = new ArrayList<String>();
        String generated;
        try (var child = RunningNode.start(first)) {
            var node = RunningNode.awaitReady(first, child);
            for (var n = 0; n < 10; n++) node.add("c" + n % 4, 1, "before-" + n);
            sql("first/data/parvi.db", "VACUUM INTO '" + second.resolve("data/parvi.db") + "'");
            for (var n = 0; n < 10; n++) {
                var etag = node.add("c" + n % 5, 1, "k" + n).headers().firstValue("ETag");
                expected.add((n == 3 ? "repeated" : "lost") + " counter/c" + n % 5 + " "
                        + etag.orElseThrow().replace("\"", "") + " k" + n);
            }
            generated = RunningNode.ask("POST", node.http() + "/counter/keyless/add", "{\"amount\":1}")
                    .headers()
                    .firstValue("Idempotency-Key")
                    .orElseThrow();
            expected.add("repeated counter/keyless 1 " + generated);
        }
        assertThat(parvi("store", "take-over", "--data=" + second.resolve("data")))
                .as(err)
                .isZero();
        try (var child = RunningNode.start(second)) {
            var node = RunningNode.awaitReady(second, child);
            node.add("c0", 1, "other");
            node.add("c3", 1, "k3");
            node.add("c1", 99, "k1");
            for (var n = 0; n < 2; n++)
                assertThat(node.add("keyless", 1, generated).body()).isEqualToIgnoringWhitespace("{\"count\":\"1\"}");

            assertThat(parvi("lost", "--json", "--from=" + url("first/data/parvi.db"), "--data=" + second + "/data"))
                    .isEqualTo(6);
        }
        assertThat(rows()).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void a_store_that_has_all_commands_has_lost_nothing() {
        both(A, command("one"), command("two"));
        inNew(A, command("later"));
        inNew("counter/new", command("later"));
        inOld(".consumer/c/0-3", command("position"));

        assertThat(lost()).isZero();
        assertThat(out.lines()).containsExactly("Compared 1 entity: 0 commands lost, 0 repeated, 0 unknown.");
        assertThat(err).isEmpty();
    }

    @Test
    void the_fork_is_found_at_every_revision() {
        var expected = new ArrayList<String>();
        for (var shared = 0; shared <= 9; shared++) {
            for (var later : List.of(0, 1, 12)) {
                var entity = "counter/" + shared + "-" + later;
                both(entity, commands("shared", shared));
                inOld(entity, commands("k", 9 - shared));
                inNew(entity, commands("later", later));
                for (var n = 0; n < 9 - shared; n++) expected.add("lost " + entity + " " + (shared + n + 1) + " k" + n);
            }
        }

        assertThat(lost("--json")).isEqualTo(6);
        assertThat(rows()).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void entities_and_events_of_several_pages_are_listed_and_nothing_is_written() {
        var appends = IntStream.range(0, 600)
                .mapToObj(n -> old.append(new Append(
                        "other/" + n,
                        0,
                        "w",
                        List.of(StoredEvents.toRecord(command("k").build())))))
                .toList();
        appends.forEach(append -> get(append));
        inOld(A, commands("k", 250));
        var ends = List.of(get(old.feedEnd()), get(current.feedEnd()));

        assertThat(lost("--json")).isEqualTo(6);
        assertThat(rows()).hasSize(850).doesNotHaveDuplicates();
        assertThat(err).contains("no event in common", "601 entities: 850 commands lost");
        assertThat(lost("--json", "--type=counter")).isEqualTo(6);
        assertThat(rows()).hasSize(250);
        assertThat(List.of(get(old.feedEnd()), get(current.feedEnd()))).isEqualTo(ends);
    }

    @Test
    void a_command_is_one_line_with_its_sender_its_reply_and_the_revision_that_its_client_saw() {
        both(A, command("shared"));
        var last = command("k").setPrincipal("alice").setGeneration(100_000);
        last.getOutcomeBuilder().setReply(Count.newBuilder().setCount(7).build().toByteString());
        inOld(A, last.clone().clearOutcome(), last.clone().clearOutcome(), last);
        inOld("other/b", command("c", "steps/4/order/o"), command("r", ".kafka/t/0/1/2"));
        inOld("other/b", command("").clearOutcome(), command("").clearOutcome().setTimeMillis(CUT + 1));

        assertThat(lost("--json")).isEqualTo(6);
        var revision = ShownRevision.of(4, 100_000).value();
        assertThat(out.lines())
                .hasSize(5)
                .contains("{\"status\":\"lost\",\"entity\":\"counter/a\",\"revision\":" + revision + ",\"events\":3,"
                        + "\"time\":\"2027-01-05T10:41:00Z\",\"method\":\"Add\",\"key\":\"k\",\"principal\":\"alice\","
                        + "\"sender\":\"client\",\"reply\":{\"count\":\"7\"},\"depth\":0,\"advice\":\"" + ASK + "\"}")
                .anyMatch(line -> line.endsWith("\"sender\":\"consumer\",\"origin\":\"steps/4/order/o\",\"depth\":1}"))
                .anyMatch(line -> line.contains("\"sender\":\"connector\""));
        assertThat(lost("--type=counter")).isEqualTo(6);
        assertThat(out.lines().map(line -> line.replaceAll(" +", " ")))
                .containsExactly(
                        "STATUS TIME SENDER ENTITY REVISION METHOD PRINCIPAL KEY REQUEST REPLY",
                        "lost 2027-01-05T10:41:00Z client counter/a " + revision + " Add alice k - {\"count\":\"7\"}",
                        " " + ASK,
                        "Compared 1 entity: 1 command lost, 0 repeated, 0 unknown.");
    }

    @Test
    void consequences_and_steps_are_listed_beneath_their_causes_and_do_not_decide_the_exit_code() {
        both(A, command("kept"));
        inOld(A, command("second").setTimeMillis(CUT + 2));
        inOld("counter/b", command("first").setTimeMillis(CUT + 1));
        inOld("counter/c", command("of kept", "c/1/counter/a"), command("of second", "c/2/counter/a"));
        inOld("counter/d", command("of consequence", "c/2/counter/c"));
        inOld(".steps/c/" + A, step("1", "mail"), step("2", "charge"));

        assertThat(lost()).isEqualTo(6);
        assertThat(out.lines().skip(1).filter(line -> !line.contains(ASK)))
                .map(line -> line.replaceAll("^lost .* (first|second) .*", "$1"))
                .containsExactly(
                        "first",
                        "second",
                        "    lost: step charge with the key c/2/counter/a was begun; its repetition has ANOTHER KEY",
                        "    lost: Add for counter/c from c",
                        "        lost: Add for counter/d from c",
                        "After revision 1 of counter/a, which this store has; its consumers continue by themselves:",
                        "    lost: step mail with the key c/1/counter/a was begun",
                        "    lost: Add for counter/c from c",
                        "Compared 4 entities: 2 commands lost, 0 repeated, 0 unknown.");
        assertThat(err).contains("other systems may act twice: 1.");

        inNew(A, command("second"));
        inNew("counter/b", command("first"));
        assertThat(lost()).isZero();
        assertThat(out).contains("lost: Add for counter/d");
    }

    @Test
    void a_step_is_marked_by_what_has_named_its_event() {
        both(A, commands("removed", 2));
        both("counter/b", command("kept"));
        for (var store : List.of(old, current)) purge(store, A);
        inOld("counter/b", named(command("not repeated")), named(command("renamed")));
        inNew("counter/b", command("renamed").setName(ByteString.copyFromUtf8("of another principal")));
        var events = Map.of(
                "timer", named(command("c/1@1/counter/a/t", "c/1/counter/a")),
                "recurring", namedByKey(command("c/0@1/counter/b/t", "c/3/counter/b")),
                "forced-kept", namedByKey(command("c/1/counter/b/1/counter/x", "c/1/counter/b")),
                "forced-lost", namedByKey(command("c/2/counter/b/1/counter/x", "c/2/counter/b")),
                "webhook", named(command("w", ".webhook/1")),
                "unlisted", named(command("c/1/other/x/0/counter/x", "c/1/other/x")),
                "deleted", named(deletion("d")));
        events.forEach((id, event) -> {
            inOld("counter/" + id, event);
            inOld(".steps/c/counter/" + id, step("1", "charge"));
        });
        inNew("counter/deleted", deletion("another key"));

        lost();
        assertThat(out.lines().filter(line -> line.contains("step charge")))
                .map(line -> line.replaceAll(".*/counter/| was begun|; its repetition", ""))
                .containsExactlyInAnyOrder(
                        "timer",
                        "recurring",
                        "forced-kept",
                        "forced-lost has ANOTHER KEY",
                        "webhook MAY HAVE another key (webhook)",
                        "unlisted MAY HAVE another key (cause unknown)",
                        "deleted has ANOTHER KEY");
    }

    @Test
    void a_request_is_shown_if_it_matches_the_digest_and_has_nothing_private() {
        var five = AddRequest.newBuilder().setAmount(5);
        inOld(A, adding("exact", five.build(), 5, ""), adding("other", five.build(), 6, ""));
        inOld(A, adding("private", five.setNote("secret").build(), 5, "secret"));
        inOld(A, adding("guessable", five.setNote("a").build(), 5, "a"));

        assertThat(lost("--json")).isEqualTo(6);
        assertThat(out.lines())
                .map(line -> line.substring(line.indexOf("\"depth\":0,") + 10))
                .containsExactly(
                        "\"request\":{\"amount\":\"5\"},\"path\":\"/parvi.runtime.test.v1.Counter/Add\",\"id\":\"a\"}",
                        "\"advice\":\"" + ASK + "\"}",
                        "\"advice\":\"" + ASK + "\"}",
                        "\"advice\":\"" + ASK + "\"}");
    }

    @Test
    void a_reply_is_shown_without_its_private_fields() {
        var event = command("k");
        event.getOutcomeBuilder()
                .setReply(
                        Count.newBuilder().setCount(7).setNote("secret").build().toByteString());
        inOld(A, event);

        assertThat(lost("--json")).isEqualTo(6);
        assertThat(out).contains("\"reply\":{\"count\":\"7\"}");
    }

    @Test
    void commands_that_were_all_repeated_are_a_success() {
        both(A, command("shared"));
        inOld(A, command("k"), command("~generated"), command("step", "c/1/t/x"), command("quiet", "c/2/t/x"));
        inNew(A, command("~generated"), command("other"), command("step", "c/1/t/x"), command("\"k\""));
        inNew(".outcomes/" + A, command("quiet", "c/2/t/x"));

        assertThat(lost()).isZero();
        assertThat(out)
                .contains("0 commands lost, 2 repeated")
                .contains("repeated: Add for counter/a from c")
                .doesNotContain("lost: ");
    }

    @Test
    void a_repetition_counts_after_retention_has_removed_it() {
        both(A, command("shared"));
        inOld(A, command("k"));
        var repetition = command("k");
        inNew(A, repetition, command("later"));
        get(RemovedKeys.keep(new StoreAdapter(current), A, List.of(new Logs.Entry(A, 2, repetition.build()))));
        purge(current, A);

        lost();

        assertThat(out).contains("0 commands lost, 1 repeated");
    }

    @Test
    void the_same_key_is_no_repetition_with_another_sender_another_request_or_a_rejection() {
        inOld(A, command("sender"), command("request"), command("rejected", "c/1/t/x"), command("~generated"));
        var other = command("request");
        other.getOutcomeBuilder().setRequestDigest(ByteString.copyFromUtf8("other"));
        inNew(A, command("sender", "c/1/t/x"), other, command("~another"));
        var rejected = command("rejected", "c/1/t/x");
        rejected.getOutcomeBuilder().setRejection(StoredRejection.newBuilder().setCode("FAILED_PRECONDITION"));
        inNew(".outcomes/" + A, rejected);

        assertThat(lost()).isEqualTo(6);
        assertThat(out).contains("3 commands lost, 0 repeated", "lost: Add for counter/a from c");
    }

    @Test
    void a_lost_deletion_is_listed_with_the_events_that_it_has_purged() {
        for (var entity : List.of(A, "counter/whole", "counter/again", "counter/kept"))
            both(entity, commands("shared", 2));
        inOld(A, command("purged"), command("purged too"), deletion("d"));
        inNew(A, commands("later", 3));
        inOld("counter/whole", deletion("d"));
        inOld("counter/again", deletion("d"));
        inNew("counter/again", deletion("another key"));
        both("counter/kept", deletion("d"));
        for (var entity : List.of(A, "counter/whole", "counter/again", "counter/kept")) purge(old, entity);

        assertThat(lost("--json")).isEqualTo(6);
        assertThat(rows())
                .containsExactlyInAnyOrder(
                        "unknown counter/a 3-4 purged in the old store",
                        "lost counter/a 5 d",
                        "lost counter/whole 3 d",
                        "repeated counter/again 3 d");
    }

    @Test
    void recent_commands_of_an_entity_that_the_new_store_has_purged_are_unknown() {
        var early = CUT - Duration.ofHours(1).toMillis();
        both(A, command("early").setTimeMillis(early));
        both("counter/quiet", command("early").setTimeMillis(early));
        inOld(A, command("recent"), command("beyond"));
        inNew(A, command("later"), deletion("d"));
        inNew("counter/quiet", deletion("d"));
        purge(current, A);
        purge(current, "counter/quiet");

        assertThat(lost("--json")).isEqualTo(6);
        assertThat(rows()).containsExactly("unknown counter/a 2 recent", "lost counter/a 3 beyond");
    }

    @Test
    void damage_is_reported_only_where_it_hides_the_answer() throws SQLException {
        both(A, commands("shared", 5));
        inOld(A, commands("k", 3));
        inNew(A, commands("later", 3));
        both("counter/b", commands("shared", 2));
        damage("old.db", A, "4, 7");
        damage("new.db", A, "2");
        damage("new.db", "counter/b", "2");

        assertThat(lost("--json")).isEqualTo(6);
        assertThat(rows())
                .containsExactlyInAnyOrder(
                        "lost counter/a 6 k0",
                        "unknown counter/a 7-7 damaged in the old store",
                        "lost counter/a 8 k2",
                        "unknown counter/b 2 shared1");
    }

    @Test
    void text_of_users_cannot_control_the_terminal() {
        var entity = "counter/ä\u001b[2J\n\u009b\u200b%s$1";
        inOld(entity, command("k\r").setPrincipal("\u0007"));

        lost();
        assertThat(out.lines()).hasSize(4);
        assertThat(out).contains("counter/ä\\u001b[2J\\u000a\\u009b\\u200b%s$1", "k\\u000d", "\\u0007");
        lost("--json");
        assertThat(out.strip()).matches("[ -~]+");
        assertThat(rows()).containsExactly("lost " + entity + " 1 k\r");
    }

    @Test
    void wrong_stores_and_types_are_refused() throws IOException {
        var store = "--store=" + url("new.db");
        assertThat(lost()).isEqualTo(2);
        assertThat(err).contains("no entities: check --from");
        both(A, command("shared"));
        assertThat(lost("--type=conter")).isEqualTo(2);
        assertThat(err).contains("\"conter\": check --type");

        Files.createSymbolicLink(folder.resolve("link.db"), folder.resolve("new.db"));
        assertThat(parvi("lost", "--from=" + url("link.db"), store)).isEqualTo(2);
        assertThat(err).contains("the same store");
        Files.createFile(folder.resolve("empty.db"));
        for (var name : List.of("missing.db", "empty.db")) {
            assertThat(parvi("lost", "--from=" + url(name), store)).isEqualTo(3);
            assertThat(err).contains("no store at " + url(name) + ": check --from");
            assertThat(parvi("lost", "--from=" + url("old.db"), "--store=" + url(name)))
                    .isEqualTo(3);
            assertThat(err).contains(name + ": check --store");
        }
        assertThat(folder.resolve("missing.db")).doesNotExist();
        assertThat(folder.resolve("empty.db")).isEmptyFile();

        assertThat(parvi("lost", "--from=" + url("new.db"), "--store=" + url("old.db")))
                .isZero();
        assertThat(err).contains("not swapped");
    }

    @Test
    void the_old_store_may_be_postgres_with_settings_of_its_own() {
        assumeTrue(PostgresServer.missing().isEmpty(), PostgresServer.missing());
        var server = PostgresServer.shared();
        var schema = PostgresServer.freshSchema();
        var url = server.url().replace("@", ":" + PostgresServer.PASSWORD + "@");
        var from = List.of("lost", "--json", "--from=" + url, "--store=" + url("new.db"));
        var ownSchema = "--from-set=parvi.persistence.postgres.schema=" + schema;

        assertThat(parvi(from, ownSchema, "--set=parvi.persistence.auto-migrate=on"))
                .isEqualTo(3);
        assertThat(err).contains("--from: ", "has no tables").doesNotContain(PostgresServer.PASSWORD);
        assertThat(parvi("lost", "--from=" + url, "--store=" + url)).isEqualTo(2);
        assertThat(parvi("lost", "--from=" + url.replace("postgres:", "postgress:"), "--store=" + url("new.db")))
                .isNotZero();
        assertThat(err).contains("--from: ").doesNotContain(PostgresServer.PASSWORD);

        old.close();
        old = EventStore.open(StoreSettings.config(
                "store = \"" + url + "\"",
                "postgres.schema = " + schema,
                "postgres.connect-timeout = 20s",
                "postgres.statement-timeout = 30s",
                "auto-migrate = on"));
        both(A, commands("shared", 3));
        inOld(A, command("gone"), command("again"));
        inNew(A, command("again"));

        assertThat(parvi(from, ownSchema)).as(err).isEqualTo(6);
        assertThat(rows()).containsExactly("lost counter/a 4 gone", "repeated counter/a 5 again");
    }

    @Test
    void the_help_fits_a_terminal_and_says_that_unanswered_commands_are_listed() {
        assertThat(parvi("lost", "--help")).isZero();
        assertThat(out).contains("even if its answer never reached its client", "Examples:");
        assertThat(out.lines()).allMatch(line -> line.length() <= 100);
    }

    @Test
    void the_actions_of_operators_are_lost_until_they_are_repeated() {
        var log = DataKind.STEPS.logOf("mails", A);
        var skip = Logs.event(
                        PlannedSteps.newBuilder().setSkippedAfter("a failure").build())
                .setOutcome(OutcomeRecord.newBuilder().setIdempotencyKey("1"));
        both(A, command("one"));
        both("wire/w", command("run"));
        inOld(log, skip.clone());
        inOld("wire/w", abandonment(), settlement());

        assertThat(lost()).isEqualTo(6);
        assertThat(out)
                .contains(
                        "parvi consumers mails --skip counter/a",
                        "parvi processes wire/w --abandon",
                        "parvi processes wire/w --settle",
                        "3 commands lost");

        inNew(log, skip.clone());
        inNew("wire/w", abandonment(), settlement());

        assertThat(lost()).as(out).isZero();
        assertThat(out).contains("0 commands lost, 3 repeated");
    }

    private static EventRecord.Builder abandonment() {
        var event = ProcessEvent.newBuilder();
        event.getRecordedBuilder().getInterventionBuilder().setKind(ProcessIntervention.Kind.ABANDONED);
        return ofOperator(".Abandon", event.build());
    }

    private static EventRecord.Builder settlement() {
        var event = ProcessEvent.newBuilder();
        event.getReportedBuilder().getSettledAtBuilder().setSeconds(1);
        return ofOperator(".Settle", event.build());
    }

    private static EventRecord.Builder ofOperator(String method, ProcessEvent event) {
        return Logs.event(event).setTimeMillis(CUT).setMethod(method);
    }

    private static EventRecord.Builder command(String key) {
        return command(key, "");
    }

    private static EventRecord.Builder command(String key, String origin) {
        return Logs.event(CounterEvent.getDefaultInstance())
                .setTimeMillis(CUT)
                .setMethod("Add")
                .setOutcome(OutcomeRecord.newBuilder()
                        .setIdempotencyKey(key)
                        .setMethod("Add")
                        .setRequestDigest(ByteString.copyFromUtf8("digest"))
                        .setOrigin(origin));
    }

    private static EventRecord.Builder named(EventRecord.Builder event) {
        return event.setName(ByteString.copyFromUtf8(event.getOutcome().getIdempotencyKey()));
    }

    private static EventRecord.Builder namedByKey(EventRecord.Builder event) {
        var cause = EventCause.newBuilder().setKey(event.getOutcome().getIdempotencyKey());
        return event.setName(
                OutcomeRecords.digest(cause.setMethod("Add").setNumber(1).build()));
    }

    private static EventRecord.Builder[] commands(String key, int count) {
        return IntStream.range(0, count).mapToObj(n -> command(key + n)).toArray(EventRecord.Builder[]::new);
    }

    private static EventRecord.Builder adding(String key, AddRequest request, long amount, String note) {
        var added = Added.newBuilder().setAmount(amount).setNote(note);
        var event = command(key)
                .setPayload(CounterEvent.newBuilder().setAdded(added).build().toByteString());
        event.getOutcomeBuilder().setRequestDigest(OutcomeRecords.digest(request));
        return event;
    }

    private static EventRecord.Builder step(String revision, String name) {
        var step = PlannedStep.newBuilder().setReceiver(".").setName("=" + name);
        return Logs.event(PlannedSteps.newBuilder().addSteps(step).build())
                .setOutcome(OutcomeRecord.newBuilder().setIdempotencyKey(revision));
    }

    private static EventRecord.Builder deletion(String key) {
        return command(key).setType(Tombstone.getDescriptor().getFullName()).setMethod(".Delete");
    }

    private void both(String entity, EventRecord.Builder... events) {
        append(old, entity, "first", events);
        append(current, entity, "first", events);
    }

    private void inOld(String entity, EventRecord.Builder... events) {
        append(old, entity, "first", events);
    }

    private void inNew(String entity, EventRecord.Builder... events) {
        for (var event : events) event.setGeneration(GENERATION);
        append(current, entity, "second", events);
    }

    private static void append(EventStore store, String entity, String writer, EventRecord.Builder... events) {
        if (events.length == 0) return;
        var records = Stream.of(events)
                .map(event -> StoredEvents.toRecord(event.build()))
                .toList();
        assertThat(get(store.append(new Append(entity, get(store.head(entity)), writer, records))))
                .isInstanceOf(Appended.class);
    }

    private static void purge(EventStore store, String entity) {
        get(store.deleteTo(entity, get(store.head(entity)) - 1));
    }

    private void damage(String file, String entity, String revisions) throws SQLException {
        sql(
                file,
                "UPDATE event SET checksum = 1 WHERE revision IN (" + revisions + ")"
                        + " AND entity = (SELECT number FROM entity WHERE id = '" + entity + "')");
    }

    private void sql(String file, String sql) throws SQLException {
        try (var connection = DriverManager.getConnection("jdbc:" + url(file));
                var statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Returns the main fields of each JSON line. */
    private List<String> rows() {
        return out.lines()
                .map(LostCommandIT::fields)
                .map(row -> row.get("status") + " " + row.get("entity") + " "
                        + (row.containsKey("reason")
                                ? row.get("firstEvent") + "-" + row.get("lastEvent") + " " + row.get("reason")
                                : row.get("revision") + " " + row.get("key")))
                .toList();
    }

    private static Map<String, String> fields(String line) {
        var fields = new HashMap<String, String>();
        try (var parser = new JsonFactory().createParser(line)) {
            for (var token = parser.nextToken(); token != null; token = parser.nextToken())
                if (token.isScalarValue()) fields.put(parser.currentName(), parser.getText());
        } catch (IOException invalid) {
            throw new UncheckedIOException(invalid);
        }
        return fields;
    }

    private String url(String file) {
        return "sqlite:" + folder.resolve(file);
    }

    private int lost(String... more) {
        return parvi(List.of("lost", "--from=" + url("old.db"), "--store=" + url("new.db")), more);
    }

    private int parvi(List<String> arguments, String... more) {
        return parvi(Stream.concat(arguments.stream(), Stream.of(more)).toArray(String[]::new));
    }

    private int parvi(String... arguments) {
        var printed = new StringWriter();
        var errors = new StringWriter();
        var code = Parvi.commandLine()
                .setOut(new PrintWriter(printed, true))
                .setErr(new PrintWriter(errors, true))
                .execute(arguments);
        out = printed.toString();
        err = errors.toString();
        return code;
    }
}
