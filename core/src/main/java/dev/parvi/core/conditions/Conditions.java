package dev.parvi.core.conditions;

import dev.parvi.process.journal.Calls;
import dev.parvi.protobuf.Condition;
import dev.parvi.protobuf.Condition.Severity;
import dev.parvi.protobuf.Finding;
import dev.parvi.protobuf.Risk;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/** Combines the cases that nodes and the store report into one condition for each name and subject. Pure. */
public final class Conditions {
    /** A source reports this many cases of a condition, and only counts the others. So the list does not grow with the number of entities. */
    public static final int EXAMPLES_MAX = 3;

    public static final Comparator<Condition> SEVERE_FIRST = Comparator.comparing(Condition::getSeverity);

    private Conditions() {}

    /** Returns whether work fails or does not advance. */
    public static boolean isProblem(Condition condition) {
        return condition.getSeverity() == Severity.CRITICAL || condition.getSeverity() == Severity.WARNING;
    }

    public static Condition of(Risk risk) {
        return Condition.newBuilder()
                .setName(risk.getName())
                .setSeverity(Severity.RISK)
                .setWhat(risk.getWhat() + ".")
                .setRemedy(risk.getRemedy())
                .build();
    }

    /** Returns the problems in the form of the JSON field {@code findings}. */
    public static List<Finding> findingsOf(List<Condition> conditions) {
        return conditions.stream()
                .filter(Conditions::isProblem)
                .map(each -> Finding.newBuilder()
                        .setCode(ConditionKind.QUARANTINED_HISTORY.isKindOf(each) ? "quarantined" : each.getName())
                        .setWhat(each.getWhat())
                        .setNextStep(each.getRemedy())
                        .build())
                .toList();
    }

    /** Returns the first cases of one condition. Their counts add up to the total. */
    public static List<Condition> examplesOf(List<Condition.Builder> cases, long total) {
        var examples = new ArrayList<Condition>();
        for (var each : cases.subList(0, Math.min(cases.size(), EXAMPLES_MAX)))
            examples.add(each.setCount(examples.isEmpty() ? total : 0).build());
        return examples;
    }

    /** Like {@link #examplesOf}, for cases that several nodes may know. Each of these names is counted once in the whole cluster. */
    public static List<Condition> examplesAmong(List<Condition.Builder> cases, Collection<String> names) {
        if (!cases.isEmpty())
            names.forEach(name -> cases.getFirst().getCasesBuilder().addHashes(hashOf(name)));
        return examplesOf(cases, 0);
    }

    private static int hashOf(String name) {
        var hash = new CRC32C();
        hash.update(name.getBytes(StandardCharsets.UTF_8));
        return (int) hash.getValue();
    }

    /** Returns one condition for each name and subject, the most severe first. */
    public static List<Condition> merged(List<Condition> cases) {
        var groups = cases.stream()
                .collect(Collectors.groupingBy(
                        each -> List.of(each.getName(), each.getSubject()), LinkedHashMap::new, Collectors.toList()));
        return groups.values().stream()
                .map(Conditions::oneOf)
                .sorted(SEVERE_FIRST)
                .toList();
    }

    private static Condition oneOf(List<Condition> cases) {
        var texts = cases.stream().map(Condition::getWhat).distinct().toList();
        var shown = texts.subList(0, Math.min(texts.size(), EXAMPLES_MAX));
        var named = cases.stream()
                .flatMap(each -> each.getCases().getHashesList().stream())
                .distinct()
                .count();
        var count = named + cases.stream().mapToLong(Condition::getCount).sum();
        // Two nodes may describe one named case differently, because they have read it at different times.
        var total = named > 0 ? count : Math.max(count, texts.size());
        var one = cases.getFirst().toBuilder()
                .setCount(count)
                .clearCases()
                .setWhat(String.join(" ", shown)
                        + (total > shown.size() ? " There are " + total + " cases in all." : ""))
                .clearEntities()
                .addAllEntities(cases.stream()
                        .flatMap(each -> each.getEntitiesList().stream())
                        .distinct()
                        .limit(EXAMPLES_MAX)
                        .toList());
        cases.stream()
                .filter(Condition::hasSince)
                .map(Condition::getSince)
                .min(Comparator.comparing(Calls::instant))
                .ifPresent(one::setSince);
        return one.build();
    }

    /** Returns the part of a cluster address that names the node. */
    public static String hostAndPort(String address) {
        return address.substring(address.indexOf('@') + 1);
    }
}
