package dev.parvi.core.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.Limit;
import dev.parvi.protobuf.LimitRule;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the warning of a name in the settings that no step uses. */
final class UnusedLimitsTest implements LimitsHost {
    private final Queue<Runnable> tasks = new ArrayDeque<>();

    @Test
    void a_misspelt_name_is_reported_with_the_names_in_use() {
        var rules = Map.of("mail", LimitRule.getDefaultInstance(), "providers", LimitRule.getDefaultInstance());
        var limits = new Limits(this, rules);
        for (var name : List.of("mail", "provider"))
            limits.enqueue(LimitRules.useOf(Limit.named(name)), 0, granted -> {});
        limits.onMembers(List.of(nodeId()), Set.of(nodeId()));
        while (!tasks.isEmpty()) tasks.remove().run();
        limits.onMembers(List.of(nodeId()), Set.of(nodeId()));

        assertThat(limits.warningsOfUnused(rules.keySet()))
                .singleElement()
                .asString()
                .contains("the limit providers,")
                .endsWith("in use: mail, provider");
    }

    @Override
    public long nodeId() {
        return 1;
    }

    @Override
    public long millis() {
        return 0;
    }

    @Override
    public long uptime() {
        return 0;
    }

    @Override
    public Runnable after(Duration pause, Runnable task) {
        if (pause.isZero()) tasks.add(task);
        return () -> {};
    }
}
