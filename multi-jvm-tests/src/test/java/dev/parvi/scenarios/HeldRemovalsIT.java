package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.scenarios.pockets.Pockets;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests removals together with those who still need the data: a real backup that freezes or is killed, and a consumer that is reset. */
@NullMarked
class HeldRemovalsIT {
    private static final String MARKER = "Elm-Street-13";
    private static final Duration WAIT_MAX = Duration.ofMinutes(5);

    private final Path folder;
    private final Site site;

    HeldRemovalsIT(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.site = new Site(TestStore.SQLITE, folder);
    }

    @AfterEach
    void stop() {
        site.close();
    }

    @Tag("nightly")
    @Test
    void an_erasure_waits_for_a_frozen_backup_and_goes_on_without_a_killed_one() throws Exception {
        var node = site.startNodesInThisJvm(1, Pockets.arguments(folder)).node("A");
        var backup = site.parvi("backup", "--to", folder.resolve("backup").toString())
                .awaitCut();
        WriteLock.freeze(false, site.file(), () -> backup.signal("STOP"), () -> backup.signal("CONT"));
        addAndErase(node, "profile/p");
        awaitText(node.managementUrl() + "/consumers", "the erasure waits for the next cut of backup:");
        assertThat(site.parvi("history", "profile/p").awaitExit(0)).contains(" Add ");
        assertThat(get(node.url() + "/profile/events")).doesNotContain(MARKER);

        backup.signal("CONT");
        awaitErased("profile/p");
        backup.requireRunning();

        backup.kill();
        addAndErase(node, "profile/q");
        awaitErased("profile/q");
    }

    @Tag("features")
    @Test
    void a_reset_consumer_that_cannot_start_from_the_state_is_held() throws Exception {
        var arguments = new ArrayList<>(Pockets.arguments(folder));
        arguments.add("--set=parvi.node.shortened-keep=[\"pocket=1s\"]");
        var node = site.startNodesInThisJvm(1, arguments).node("A");
        post(node.url() + "/pocket/p/add", "{\"amount\":1}");
        awaitText(node.url() + "/pocket/p/events", "earlierRemoved");
        assertThat(get(node.managementUrl() + "/consumers")).doesNotContain("startedFromState");

        var log = folder.resolve("reset.log");
        Release.current().run(log, List.of("consumers", "summing", "--reset", "first", "--node", node.managementUrl()));
        awaitText(node.managementUrl() + "/consumers", "override startedFromState");
    }

    private static void addAndErase(TestNode node, String entity) throws IOException {
        post(node.url() + "/" + entity + "/add", "{\"amount\":1,\"note\":\"" + MARKER + "\"}");
        post(node.url() + "/" + entity + "/scrub", "{}");
    }

    private void awaitErased(String entity) {
        NodeApi.eventually()
                .atMost(WAIT_MAX)
                .until(() -> !site.parvi("history", entity).awaitExit(0).contains(" Add "));
    }

    private static void awaitText(String url, String text) {
        NodeApi.eventually()
                .atMost(WAIT_MAX)
                .untilAsserted(() -> assertThat(get(url)).contains(text));
    }

    private static void post(String url, String body) throws IOException {
        assertThat(TestNode.send("POST", url, body).statusCode()).isEqualTo(200);
    }

    private static String get(String url) throws IOException {
        var response = TestNode.send("GET", url, "");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }
}
