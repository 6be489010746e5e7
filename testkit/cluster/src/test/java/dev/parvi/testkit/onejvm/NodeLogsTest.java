package dev.parvi.testkit.onejvm;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.DuplicateMessageFilter;
import ch.qos.logback.classic.util.ContextInitializer;
import ch.qos.logback.core.joran.spi.JoranException;
import dev.parvi.runtime.command.options.LogSetup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

@Isolated("It resets the logging of the JVM.")
final class NodeLogsTest {
    private static final Logger LOG = LoggerFactory.getLogger(NodeLogsTest.class);
    private static final Logger PEKKO = LoggerFactory.getLogger("org.apache.pekko.cluster.Cluster");
    private static final Logger ARTERY = LoggerFactory.getLogger("org.apache.pekko.remote.artery.Association");

    @TempDir
    Path folder;

    @Test
    void each_node_logs_into_its_own_file_at_the_levels_of_a_process() throws IOException {
        try (var logs = NodeLogs.open()) {
            assertThat(logs).isNotNull();
            log("A");
            log("B");
            LOG.info("logged by the test");
        }
        for (var node : new String[] {"A", "B"})
            assertThat(Files.readAllLines(folder.resolve(node)))
                    .satisfiesExactlyInAnyOrder(
                            line -> assertThat(line)
                                    .contains(
                                            "\"node\":\"" + node + "\"",
                                            "\"level\":\"INFO\"",
                                            "logged by " + node + '"'),
                            line -> assertThat(line).contains("logged by a thread of " + node),
                            line -> assertThat(line).contains("a warning of Pekko's"));
    }

    @Test
    void level_checks_return_the_same_as_in_a_process() throws IOException {
        try (var logs = NodeLogs.open()) {
            assertThat(logs).isNotNull();
            run("A", () -> LOG.info("{} {} {}", LOG.isDebugEnabled(), LOG.isInfoEnabled(), PEKKO.isInfoEnabled()));
        }
        assertThat(Files.readString(folder.resolve("A"))).contains("false true false");
    }

    @Test
    void a_filter_of_the_test_drops_no_line_of_a_node() throws IOException {
        var filters = ((LoggerContext) LoggerFactory.getILoggerFactory()).getTurboFilterList();
        var firstOnly = new DuplicateMessageFilter();
        firstOnly.setAllowedRepetitions(0);
        firstOnly.start();
        filters.add(firstOnly);
        try (var logs = NodeLogs.open()) {
            assertThat(logs).isNotNull();
            run("A", () -> LOG.warn("the same warning"));
            run("B", () -> LOG.warn("the same warning"));
        } finally {
            filters.remove(firstOnly);
        }
        assertThat(Files.readString(folder.resolve("B"))).contains("the same warning");
    }

    @Test
    void a_node_keeps_its_log_when_a_command_configures_logging() throws IOException {
        try (var logs = NodeLogs.open()) {
            assertThat(logs).isNotNull();
            LogSetup.installForAnswers();
            run("A", () -> LOG.info("after the first command"));
            LogSetup.installForAnswers();
            run("A", () -> LOG.info("after the second command"));
        }
        assertThat(Files.readAllLines(folder.resolve("A")))
                .satisfiesExactly(
                        line -> assertThat(line).contains("after the first command"),
                        line -> assertThat(line).contains("after the second command"));
    }

    @Test
    void a_node_keeps_its_log_when_logback_is_restarted_as_by_spring_boot() throws IOException {
        var context = (LoggerContext) LoggerFactory.getILoggerFactory();
        try (var logs = NodeLogs.open()) {
            assertThat(logs).isNotNull();
            context.stop();
            context.reset();
            context.start();
            run("A", () -> LOG.info("after the restart"));
        }
        assertThat(Files.readString(folder.resolve("A"))).contains("after the restart");
        assertThat(context.getTurboFilterList()).noneMatch(NodeLogs.class::isInstance);
    }

    @AfterEach
    void restoreLogging() throws JoranException {
        var context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        new ContextInitializer(context).autoConfig();
    }

    private void log(String node) throws IOException {
        run(node, () -> {
            LOG.info("logged by {}", node);
            LOG.debug("too quiet");
            PEKKO.warn("a warning of Pekko's");
            PEKKO.info("too quiet");
            ARTERY.warn("too quiet");
            new Thread(() -> LOG.warn("logged by a thread of " + node)).start();
        });
    }

    private void run(String node, Runnable work) throws IOException {
        var threads = new NodeThreadGroup("logs", node, NodeLog.appendTo(folder.resolve(node), node), uid -> {});
        threads.start("main", work);
        threads.awaitEnd(LOG);
        threads.close();
    }
}
