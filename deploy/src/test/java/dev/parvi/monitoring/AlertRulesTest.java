package dev.parvi.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class AlertRulesTest {
    private static final Path RULES = Path.of("monitoring", "alerts.yaml");
    private static final Path TESTS = Path.of("monitoring", "alerts-test.yaml");
    private static final Path RUNBOOK = Path.of("..", "docs", "reference", "alerts.md");
    private static final Path CONDITIONS = Path.of("..", "docs", "reference", "conditions.md");
    private static final Pattern SELECTED = Pattern.compile("name[=!]~?\"([^\"]+)\"");
    private static final Pattern ALERT = Pattern.compile("(?m)^ +- alert: (\\w+)$");
    private static final Pattern QUERY = Pattern.compile("(?m)^ +expr: (.+)$");
    private static final Pattern FIRED = Pattern.compile("- alertname: (\\w+)\n +eval_time: \\w+\n +exp_alerts:");

    @Test
    @Tag("unit")
    void each_rule_fires_for_its_problem_and_none_in_a_healthy_cluster() throws Exception {
        Promtool.require();

        assertThat(Promtool.run("check", "rules", RULES.toString())).contains("SUCCESS");
        assertThat(Promtool.run("test", "rules", TESTS.toString())).contains("SUCCESS");
    }

    @Test
    void each_rule_is_fired_by_a_test_and_has_a_section_in_the_runbook() throws IOException {
        var alerts = names(ALERT, RULES);
        var headings = Files.readAllLines(RUNBOOK);

        assertThat(alerts).hasSizeGreaterThan(10).doesNotHaveDuplicates();
        assertThat(names(FIRED, TESTS).stream().distinct()).containsExactlyElementsOf(alerts);
        assertThat(Files.readString(TESTS).split("- name: a healthy cluster\n", -1)[1])
                .contains(alerts.stream()
                        .map(alert -> "alertname: " + alert + "\n")
                        .toList());
        assertThat(Files.readString(RULES).split("- alert: ", -1))
                .filteredOn(rule -> rule.contains("expr:"))
                .allSatisfy(rule -> {
                    var alert = rule.lines().findFirst().orElseThrow();
                    if (rule.contains("runbook: 'docs/reference/conditions.md#")) {
                        assertThat(rule).contains("parvi_condition{");
                        var names = SELECTED.matcher(rule)
                                .results()
                                .flatMap(found -> Stream.of(found.group(1).split("\\|", -1)))
                                .toList();
                        assertThat(names)
                                .isNotEmpty()
                                .allSatisfy(name -> assertThat(Files.readAllLines(CONDITIONS))
                                        .contains("### " + name));
                    } else {
                        assertThat(headings).contains("## " + alert);
                        assertThat(rule)
                                .contains("runbook: docs/reference/alerts.md#" + alert.toLowerCase(Locale.ROOT) + "\n");
                    }
                });
    }

    @Test
    void rules_use_existing_metrics() throws IOException {
        var queries = String.join("\n", names(QUERY, RULES));
        assertThat(queries).contains("parvi_node_ready");
        assertThat(Reference.unknownIn(queries)).isEmpty();
        assertThat(Reference.unknownIn("rate(parvi_request_total[5m])")).containsExactly("parvi_request_total");
    }

    private static List<String> names(Pattern pattern, Path file) throws IOException {
        return pattern.matcher(Files.readString(file))
                .results()
                .map(found -> found.group(1))
                .toList();
    }
}
