package dev.parvi.samples.rides;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.EventContext;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/restore.md in their order, with a payment provider and an SQL read model. */
@Tag("cluster")
final class RestorePageIT {
    private static final Pattern BLOCK =
            Pattern.compile("^# \\d+\\. [^\n]*\n(.*?)^(?:$|```)", Pattern.DOTALL | Pattern.MULTILINE);

    private final Journey erased = new Journey(1);
    private final Journey underWay = new Journey(2);
    private final Journey later = new Journey(3);
    private final Journey mistake = new Journey(5);
    private final Queue<String> blocks = new ArrayDeque<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    void a_team_that_follows_the_page_charges_each_ride_once_and_has_a_correct_report() throws Exception {
        BLOCK.matcher(Files.readString(Path.of("../docs/restore.md")))
                .results()
                .forEach(block -> blocks.add(block.group(1)));
        var operator = new Operator(folder);
        var fares = new Fares(folder.resolve("report.db"));
        try (var payments = new PaymentService(0)) {
            var provider = "payments { url = \"%s\", token = %s }%nrides.offer = %s%n"
                    .formatted(payments.url(), PaymentService.TOKEN, Trips.LONG_OFFER);
            Files.writeString(folder.resolve("old.conf"), provider);
            Files.writeString(
                    folder.resolve("parvi.conf"),
                    provider + "parvi.persistence.store = \"sqlite:" + folder.resolve("new.db") + "\"");
            operator.variables.put("BACKUP", folder.resolve("backup").toString());
            operator.variables.put("OLD", "sqlite:" + folder.resolve("last.db"));
            serveAndBackUp(operator, fares);

            assertThat(operator.run(blocks.remove()).require(0))
                    .contains("exists again: playback/ann", "has its data again: ride/r1");
            operator.run(blocks.remove()).require(0);

            try (var paused = start(blocks.remove(), "new", operator, fares)) {
                var list = blocks.remove();
                assertThat(operator.run(list).require(6)).doesNotContain("check that");
                checkListAndNoteMistake(payments);
                var loop = blocks.remove();
                assertThat(operator.run(loop).require(0)).contains("not on offer");
                assertThat(underWay.status(paused.node("A"))).isEqualTo("UNDER_WAY");
                assertThat(fares.cents()).isEqualTo(4 * Trips.FARE);
                var node = paused.node("A");
                assertThat(Operator.get(node.managementUrl() + "/status").toString())
                        .contains("parvi store resume");
                assertThat(operator.run("parvi check --node \"$NODE\"").output())
                        .contains("parvi store resume");
                assertThat(node.log()).content().contains("parvi store resume");
                operator.run(blocks.remove()).require(0);

                operator.run(blocks.remove()).require(0);
                later.awaitOffer(node);
                assertThat(Operator.get(node.managementUrl() + "/status").toString())
                        .doesNotContain("parvi store resume");
                operator.run(list).require(6);
                assertThat(operator.run(loop).require(0).lines()).allMatch(line -> line.endsWith(" 200"));
                List.of(underWay, later).forEach(journey -> journey.awaitPaid(node));
                Operator.awaitConsumers(node);

                assertThat(payments.charges.values())
                        .containsExactlyInAnyOrder(
                                erased.charge(), underWay.charge(), later.charge(), mistake.charge());
                assertThat(fares.cents()).isEqualTo(3 * Trips.FARE);
                assertThat(operator.run(blocks.remove()).require(6))
                        .containsPattern("repeated: step charge with the key \\S+/ride/r2 returned \"ch_")
                        .containsPattern("repeated: Close for ride/r3 from ride-steps")
                        .containsPattern("lost: step charge with the key \\S+/ride/r5 returned \"ch_")
                        .contains("6 commands lost, 5 repeated, 0 unknown")
                        .doesNotContain("ANOTHER KEY");

                assertThat(operator.run(blocks.remove()).require(0)).contains("deleted playback/ann", "erased ride/r1");
                assertThat(Operator.get(node.url() + "/playback/ann")
                                .path("status")
                                .asInt())
                        .isEqualTo(410);
                assertThat(Operator.get(node.url() + "/ride/r1/events").toString())
                        .contains("anonymized")
                        .doesNotContain("rider1");
            }
        }
        assertThat(blocks).isEmpty();
    }

    private void serveAndBackUp(Operator operator, Fares fares) throws IOException {
        var command = "parvi run --config old.conf --set parvi.backup.to=" + folder.resolve("backup");
        try (var old = start(command, "old", operator, fares)) {
            var node = old.node("A");
            erased.request(node).accept(node).finish(node).awaitPaid(node);
            underWay.request(node).accept(node);
            erased.send(node, "playback/ann/watch", "{\"titleId\":\"t\",\"positionSeconds\":60,\"lengthSeconds\":600}");
            Operator.awaitConsumers(node);
            operator.variables.put("TIME", Operator.awaitCut(node).toString());

            underWay.finish(node).awaitPaid(node);
            for (var journey : List.of(later, mistake))
                journey.request(node).accept(node).finish(node).awaitPaid(node);
            erased.send(node, "ride/r1/anonymize", "{}");
            TestNode.send("DELETE", node.url() + "/playback/ann", "");
            Operator.awaitConsumers(node);
            Operator.awaitCut(node);
        }
    }

    private void checkListAndNoteMistake(PaymentService payments) throws IOException {
        var file = folder.resolve("lost.json");
        var rows = Operator.rows(Files.readString(file));
        assertThat(rows)
                .filteredOn(row -> row.path("depth").asInt() == 0)
                .map(row -> row.path("method").asText() + (row.has("path") ? "" : " by advice"))
                .containsExactly(
                        "Finish",
                        "Move",
                        "Request",
                        "Accept",
                        "Finish",
                        "Move",
                        "Request",
                        "Accept",
                        "Finish",
                        "Anonymize by advice",
                        ".Delete by advice");
        assertThat(rows)
                .filteredOn(row -> row.has("step"))
                .hasSize(3)
                .allMatch(row ->
                        payments.charges.containsKey(row.path("key").asText().replace("/", "%2F")));
        Files.write(
                folder.resolve("mistakes.json"),
                rows.stream()
                        .filter(row -> row.path("entity").asText().endsWith("5"))
                        .map(Object::toString)
                        .toList());
    }

    /** Starts the node of a {@code parvi run} in this JVM, which has the read model. */
    private TestCluster start(String command, String data, Operator operator, Fares fares) throws IOException {
        assertThat(command).startsWith("parvi run ");
        var arguments = new ArrayList<>(List.of(command.strip().split(" ")));
        arguments.replaceAll(
                each -> each.endsWith(".conf") ? folder.resolve(each).toString() : each);
        var cluster = TestCluster.startInOneJvm(
                Files.createDirectories(folder.resolve(data)),
                1,
                arguments.subList(2, arguments.size()),
                List.of(fares));
        operator.variables.put("URL", cluster.node("A").url());
        operator.variables.put("NODE", cluster.node("A").managementUrl());
        return cluster;
    }

    /** Adds up the paid fares of each ride, and ignores repeated deliveries by their revisions. */
    private static final class Fares extends RideConsumer {
        private final String url;

        Fares(Path file) {
            url = "jdbc:sqlite:" + file;
            execute("CREATE TABLE fare (ride TEXT PRIMARY KEY, cents INTEGER, revision INTEGER)");
        }

        @Override
        protected void closed(Closed event, EventContext context) {
            execute("""
                    INSERT INTO fare VALUES ('%s', %d, %d) ON CONFLICT (ride) DO UPDATE
                    SET cents = cents + excluded.cents, revision = excluded.revision WHERE revision < excluded.revision
                    """.formatted(
                    context.id(), context.state(RideState.class).getTrip().getFareCents(), context.revision()));
        }

        /** An erased ride keeps its fare. */
        @Override
        protected void startedFromState(EventContext context) {
            var ride = context.state(RideState.class);
            if (Set.of(RideStatus.RIDE_STATUS_PAID, RideStatus.RIDE_STATUS_UNPAID, RideStatus.RIDE_STATUS_UNSERVED)
                    .contains(ride.getStatus())) closed(Closed.getDefaultInstance(), context);
        }

        private synchronized void execute(String sql) {
            try (var connection = DriverManager.getConnection(url);
                    var statement = connection.createStatement()) {
                statement.execute(sql);
            } catch (SQLException failure) {
                throw new IllegalStateException(failure);
            }
        }

        synchronized long cents() throws SQLException {
            try (var connection = DriverManager.getConnection(url);
                    var statement = connection.createStatement();
                    var sum = statement.executeQuery("SELECT sum(cents) FROM fare")) {
                return sum.getLong(1);
            }
        }
    }
}
