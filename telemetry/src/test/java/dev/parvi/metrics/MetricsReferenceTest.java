package dev.parvi.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.parvi.otlp.ServiceInstance;
import dev.parvi.tasks.BackgroundTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tests that the documentation lists all metrics with their descriptions. */
class MetricsReferenceTest {
    private static final Path DOCUMENT = Path.of("..", "docs", "reference", "metrics.md");
    private static final String BEGIN = "<!-- made by MetricsReferenceTest -->\n";
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");
    private static final Pattern SUFFIX = Pattern.compile("_(bucket|sum|count)$");

    @Test
    void every_metric_is_in_the_reference_with_its_unit_and_labels() throws IOException {
        var document = Files.readString(DOCUMENT);
        var begin = document.indexOf(BEGIN) + BEGIN.length();
        var written = document.substring(begin, document.indexOf("\n\n", begin) + 1);

        assertThat(written).as("to be put in %s", DOCUMENT).isEqualTo(table(shown()));
    }

    /** Uses every class with metrics once, so that all metrics exist. */
    private static String shown() {
        var config = ConfigFactory.parseString("parvi.metrics.interval = 1s").withFallback(ConfigFactory.load());
        try (var page = MetricsPage.open(config, MetricsSettings.from(config), new ServiceInstance("shop", "1", "n1"))
                .join()) {
            var entities = EntityMetrics.of("account");
            entities.onTaken(1);
            entities.onRecovered(1);
            entities.showRunning(Map.of("Deposit", Duration.ofSeconds(1)));
            var consumer = ConsumerMetrics.of("follow-ups");
            consumer.onHandled();
            consumer.onTimer(1);
            consumer.onStepRetried();
            consumer.onUnsettled();
            new LimitMetrics("provider").show(1, 1, Duration.ZERO, false);
            ConsumerMetrics.showAge("wire", 1);
            consumer.showHeld("0-3", 1);
            consumer.showStopped("0-3", false);
            ConsumerMetrics.showLag("follow-ups", 1);
            var backup = new BackupMetrics();
            backup.showConfigured();
            backup.showAge(Duration.ZERO);
            backup.showStandbyAge(Duration.ZERO);
            new RetentionMetrics().showDelay("car", Duration.ZERO);
            TopicMetrics.showLag("positions", 1);
            TopicMetrics.onCommitted("positions", 1, 1);
            TopicMetrics.onGaps("positions", 1);
            CertificateMetrics.show("tls.crt", Instant.EPOCH, Instant.now());
            try (var ignored = BackgroundTask.occasional("kafka")) {
                new TaskMetrics().update();
            }
            StoreMetrics.onStored(1, 1, 1);
            NodeMetrics.onRemoved(true);
            NodeMetrics.showRisk("no-backup", true);
            new ConditionMetrics().show(List.of(new ConditionMetrics.Labels("held-processes", "warning", "wire")));
            NodeMetrics.onTaskTaken(1);
            new NodeMetrics()
                    .show(new NodeMetrics.Figures(
                            true,
                            Map.of("up", 1L),
                            0,
                            0,
                            0,
                            0,
                            Duration.ZERO,
                            new HttpFigures(0, 0, 0, 0, 0, Map.of("overloaded", 0L))));
            // The second tick contains everything that was recorded before it.
            for (var tick : List.of("first", "second")) {
                RequestMetrics.of("account", "Deposit").onAnswered(tick, 1);
                await().atMost(Duration.ofSeconds(30)).until(() -> page.text().contains("outcome=\"" + tick + '"'));
            }
            return page.text();
        }
    }

    private static String table(String shown) {
        var rows = new TreeMap<String, Row>();
        for (var line : shown.lines().filter(line -> !line.isBlank()).toList()) {
            if (line.startsWith("# HELP ")) {
                var words = line.split(" ", 4);
                rows.put(words[2], new Row(words[3], new ArrayList<>(), new TreeSet<>()));
            } else if (line.startsWith("# TYPE ")) {
                var words = line.split(" ");
                row(rows, words[2]).kind().add(words[3]);
            } else {
                var name = SUFFIX.matcher(line.split("[{ ]")[0]).replaceFirst("");
                LABEL.matcher(line)
                        .results()
                        .map(label -> label.group(1))
                        .forEach(row(rows, name).labels()::add);
            }
        }
        var table = new StringBuilder("| metric | kind | labels | |\n|---|---|---|---|\n");
        rows.forEach((name, row) -> {
            if (name.startsWith("parvi_")) table.append(row.inTable(name));
        });
        return table.toString();
    }

    private static Row row(Map<String, Row> rows, String name) {
        if (!rows.containsKey(name)) throw new AssertionError(name + " is shown without a description");
        return Objects.requireNonNull(rows.get(name));
    }

    private record Row(String help, List<String> kind, TreeSet<String> labels) {
        String inTable(String name) {
            var shown = labels.stream()
                    .filter(label -> !label.equals("le"))
                    .map(label -> "`" + label + "`")
                    .toList();
            return "| `" + name + "` | " + String.join(" ", kind) + " | " + String.join(", ", shown) + " | " + help
                    + " |\n";
        }
    }
}
