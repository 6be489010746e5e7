package dev.parvi.scenarios;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a switchover between two stores of one kind, whose cursors look alike although their events have another order. */
@NullMarked
@Tag("features")
class SwitchedCursorsIT {
    private static final String FEED = "/account/events?limit=1";
    private static final List<String> PAGED = List.of(FEED, "/account?limit=1");

    @Test
    void the_new_store_refuses_the_cursors_of_the_old_one(@TempDir Path folder) throws Exception {
        try (var old = new Site(TestStore.SQLITE, folder.resolve("old"));
                var next = new Site(TestStore.SQLITE, folder.resolve("new"))) {
            var cursors = new HashMap<String, String>();
            try (var nodes = old.startNodesInThisJvm(1)) {
                var bank = NodeApi.of(nodes.node("A"));
                for (var account : List.of("b", "a", "c")) bank.deposit(account, 1);
                for (var path : PAGED) cursors.put(path, firstCursor(bank, path));
            }
            next.execute("follow", "--from", old.url(), "--once");
            next.execute("promote");
            var bank = NodeApi.of(next.startNodesInThisJvm(1).node("A"));

            for (var path : PAGED) {
                var cursor = requireNonNull(cursors.get(path));
                var released = cursor.substring(cursor.indexOf('~') + 1);
                for (var foreign : List.of(cursor, released)) {
                    var answer = bank.answer(path + "&cursor=" + foreign);
                    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(400);
                    assertThat(answer.body()).contains("another store", "start again without a cursor");
                }
                assertThat(bank.answer(path + "&cursor=" + firstCursor(bank, path))
                                .statusCode())
                        .isEqualTo(200);
            }
            var stream = TestNode.send(
                    "GET",
                    bank.node().url() + "/account/events",
                    "",
                    "Accept",
                    "text/event-stream",
                    "Last-Event-ID",
                    requireNonNull(cursors.get(FEED)));
            assertThat(stream.statusCode()).as(stream.body()).isEqualTo(400);
        }
    }

    private static String firstCursor(NodeApi bank, String path) throws IOException {
        return new ObjectMapper()
                .readTree(bank.answer(path).body())
                .required("next")
                .asText();
    }
}
