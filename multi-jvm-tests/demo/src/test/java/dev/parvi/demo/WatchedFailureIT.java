package dev.parvi.demo;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;

import com.microsoft.playwright.options.AriaRole;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the console while nodes fail. */
@Timeout(TEST_SECONDS_MAX)
@Tag("console")
final class WatchedFailureIT {
    private static final int ENTITIES = 60;

    @Test
    void the_console_shows_a_failover_and_leaves_a_killed_node() throws IOException {
        try (var chromium = OpenConsole.requireChromium();
                var cluster = DemoCluster.start(3)) {
            var asked = cluster.nodes().get(0);
            deposit(asked);
            var console = OpenConsole.of(chromium, asked.managementUrl());
            for (var name : List.of("node-1", "node-2", "node-3"))
                assertThat(console.row("Nodes", name)).containsText("up");
            console.picture("cluster");
            console.go("moves");
            var page = console.page();
            assertThat(page.locator(".ribbon")).hasAttribute("aria-label", Pattern.compile("node-2 has [1-9]"));

            cluster.nodes().get(1).kill();

            var log = page.getByRole(AriaRole.LOG);
            assertThat(log).containsText("node-2 is no longer a member");
            assertThat(log).containsText(Pattern.compile("shards? of account: without an owner, left by node-2"));
            // A shard moves when one of its entities gets a request.
            deposit(asked);
            assertThat(log).containsText(Pattern.compile("shards? of account: → node-[13]"));
            console.picture("moves");

            asked.kill();

            assertThat(page.getByRole(AriaRole.ALERT)).containsText("This node does not respond.");
            assertThat(page.getByRole(AriaRole.ALERT).getByText("node-3"))
                    .hasAttribute("href", cluster.nodes().get(2).managementUrl() + "/console/#/moves");
            console.expectComplaints("net::ERR_");
            console.close();
        }
    }

    private static void deposit(TestNode node) throws IOException {
        for (var n = 0; n < ENTITIES; n++)
            TestNode.send("POST", node.url() + "/account/m" + n + "/deposit", "{\"amount\": 1}");
    }
}
