package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A frozen node resumes shortly before its removal. The leader hears from it in time, but the third node does not,
 * because it pauses for less than {@code acceptable-pause}.
 */
@Tag("cluster")
class LateReturnScenario {
    private static final Duration STABLE_AFTER = Duration.ofSeconds(10);
    private static final Duration BEFORE_DECISION = Duration.ofSeconds(3);
    private static final Duration SHORT_PAUSE = Duration.ofSeconds(5);
    private static final Duration WITHIN = Duration.ofSeconds(180);

    @TempDir
    Path data;

    private final List<ProcessNode> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(TestNode::close);
    }

    @Test
    void a_node_that_returns_just_before_its_removal_takes_no_other_node_with_it()
            throws IOException, InterruptedException {
        // A report of the resumed node about the paused one would restart the resolver's waiting time, and hide the
        // fault.
        var returning = start("10m");
        var byAddress = new TreeMap<String, ProcessNode>();
        for (var node : List.of(start("8s"), start("8s"))) byAddress.put(address(node.awaitReady()), node);
        var leader = byAddress.firstEntry().getValue();
        var bystander = byAddress.lastEntry().getValue();
        returning.awaitReady();
        for (var node : nodes)
            await().atMost(WITHIN).until(() -> membersUp(node).size() == 3);

        returning.freeze();
        await().atMost(WITHIN).until(() -> !reachesAll(leader));
        Thread.sleep(STABLE_AFTER.minus(BEFORE_DECISION).toMillis());
        bystander.freeze();
        returning.thaw();
        Thread.sleep(SHORT_PAUSE.toMillis());
        bystander.thaw();

        await().atMost(WITHIN)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> !leader.isAlive() || reachesAll(leader));
        assertThat(leader.isAlive()).as(leader::logged).isTrue();
        assertThat(membersUp(leader)).as(leader::logged).contains(byAddress.lastKey());
    }

    private ProcessNode start(String acceptablePause) {
        var node = QuietNodes.start(
                data,
                "--set",
                "parvi.node.failure.stable-after=" + STABLE_AFTER.toSeconds() + "s",
                "--set",
                "parvi.node.failure.acceptable-pause=" + acceptablePause);
        nodes.add(node);
        return node;
    }

    private static String address(TestNode node) throws IOException {
        return status(node).getString("address");
    }

    private static boolean reachesAll(TestNode node) throws IOException {
        return status(node).getConfigList("members").stream().allMatch(member -> member.getBoolean("reachable"));
    }

    private static List<String> membersUp(TestNode node) throws IOException {
        return status(node).getConfigList("members").stream()
                .filter(member -> member.getString("state").equals("Up"))
                .map(member -> member.getString("address"))
                .toList();
    }

    private static Config status(TestNode node) throws IOException {
        return ConfigFactory.parseString(
                TestNode.send("GET", node.managementUrl() + "/status", "").body());
    }
}
