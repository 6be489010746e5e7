package dev.parvi.checks;

import static java.util.stream.Collectors.joining;

import dev.parvi.core.conditions.ConditionKind;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.responses.RpcStatus;
import dev.parvi.persistence.RiskKind;
import dev.parvi.runtime.command.Parvi;
import java.util.Comparator;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Generates the pages of the reference from the declarations in the code, as Markdown. */
final class Reference {
    /** A rule with the comment above it. */
    private static final Pattern ALERT = Pattern.compile(
            "((?:^ +#.*\\n)*) +- alert: (\\w+)\\n +expr: '(.*)'\\n(?: +for: (\\w+)\\n)?", Pattern.MULTILINE);

    private static final Pattern CONDITION_NAMES = Pattern.compile("parvi_condition\\{name=~?\"([^\"]+)\"");

    private Reference() {}

    static String commands() {
        return subcommandsOf(new CommandLine(Parvi.class).setUsageHelpWidth(100))
                .map(command -> "\n## %s\n\n```text\n%s\n```\n"
                        .formatted(
                                command.getCommandSpec().qualifiedName(),
                                command.getUsageMessage(CommandLine.Help.Ansi.OFF)
                                        .lines()
                                        .map(String::stripTrailing)
                                        .collect(joining("\n"))))
                .collect(joining());
    }

    private static Stream<CommandLine> subcommandsOf(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .filter(command -> !command.getCommandSpec().usageMessage().hidden())
                .flatMap(command -> Stream.concat(Stream.of(command), subcommandsOf(command)));
    }

    static String problems() {
        return Stream.of(ProblemKind.values())
                .sorted(Comparator.comparing(ProblemKind::status))
                .map(kind -> "| %d | `%s` | %s | %s | `%s` |\n"
                        .formatted(
                                kind.status(),
                                kind.code(),
                                kind.title(),
                                kind.isRetryable() ? "yes" : "no",
                                RpcStatus.codeOf(kind)))
                .collect(joining(
                        "", "\n| status | code | meaning | retryable | in gRPC |\n|---|---|---|---|---|\n", ""));
    }

    static String conditions() {
        var page = new StringBuilder("\n## Risks\n\n| name | reported if |\n|---|---|\n");
        for (var risk : RiskKind.values()) page.append("| `%s` | %s |\n".formatted(risk.text(), risk.meaning()));
        page.append("\n## All other conditions\n");
        for (var kind : ConditionKind.values()) {
            var condition = kind.of("", "");
            var severity = condition.getSeverity().name();
            page.append("\n### %s\n\n**%s**: %s.\n\n%s\n"
                    .formatted(
                            kind.text(),
                            severity.charAt(0) + severity.substring(1).toLowerCase(Locale.ROOT),
                            kind.meaning(),
                            condition.getRemedy()));
        }
        return page.toString();
    }

    /** The comments in the file describe the values. */
    static String chart(String values) {
        return "\n```yaml\n" + values + "```\n";
    }

    static String alerts(String rules) {
        return ALERT.matcher(rules).results().map(Reference::alert).collect(joining());
    }

    private static String alert(MatchResult rule) {
        var section = new StringBuilder("\n## " + rule.group(2) + "\n");
        var names = CONDITION_NAMES.matcher(rule.group(3));
        if (names.find()) section.append("\nFires %s: %s.\n".formatted(delay(rule), links(names.group(1))));
        if (!rule.group(1).isEmpty()) section.append('\n').append(rule.group(1).replaceAll("(?m)^ +# ?", ""));
        return section.toString();
    }

    private static String delay(MatchResult rule) {
        var time = rule.group(4);
        return time == null || time.equals("0m") ? "at once for" : "after " + time + " of";
    }

    private static String links(String names) {
        return Stream.of(names.split("\\|", -1))
                .map(name -> "[`%s`](conditions.md#%s)".formatted(name, isRisk(name) ? "risks" : name))
                .collect(joining(" or "));
    }

    private static boolean isRisk(String name) {
        return Stream.of(RiskKind.values()).anyMatch(risk -> risk.text().equals(name));
    }
}
