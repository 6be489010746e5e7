package dev.parvi.demo;

import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a page in a real Chromium that follows an entity. An {@code EventSource} never reconnects after a status other than 200. */
@Timeout(TEST_SECONDS_MAX)
@Tag("console")
final class EventSourceIT {
    /** A closed stream counts until two heartbeats have been sent. With the default, that is as long as the page waits. */
    private static final String HEARTBEAT = "parvi.http.streams.heartbeat=1s";

    private static final String FOLLOW = """
            name => {
                const source = new EventSource('/account/alice/events');
                source.seen = [];
                source.failures = 0;
                source.onmessage = message => source.seen.push(message.lastEventId);
                source.onerror = () => source.failures++;
                window[name] = source;
            }""";

    @Test
    void a_page_gets_every_event_while_its_node_is_full_drains_and_restarts(@TempDir Path folder) throws IOException {
        try (var chromium = OpenConsole.requireChromium();
                var node = TestNode.start(folder, "--set", "parvi.http.streams.streams-max=1", "--set", HEARTBEAT)) {
            node.awaitReady();
            deposit(node);
            var page = chromium.page(800, 600, ColorScheme.LIGHT);
            // The content security policy of the explorer does not allow the evaluation of scripts.
            page.navigate(node.url() + "/account/alice");
            page.evaluate(FOLLOW, "first");
            page.waitForFunction("first.seen.join() === '1'");

            page.evaluate(FOLLOW, "second");
            page.waitForFunction("second.failures > 1");
            assertThat(isClosed(page, "second")).isFalse();
            page.evaluate("first.close()");
            page.waitForFunction("second.seen.join() === '1'");

            assertThat(node.terminate()).isZero();
            assertThat(isClosed(page, "second")).isFalse();
            try (var successor = node.restart()) {
                successor.awaitReady();
                deposit(successor);
                page.waitForFunction("second.seen.join() === '1,2'");
            }
        }
    }

    private static boolean isClosed(Page page, String name) {
        return requireNonNull(page.evaluate(name + ".readyState === EventSource.CLOSED"))
                .equals(true);
    }

    private static void deposit(TestNode node) throws IOException {
        assertThat(TestNode.send("POST", node.url() + "/account/alice/deposit", "{\"amount\": 1}")
                        .statusCode())
                .isEqualTo(200);
    }
}
