package dev.parvi.runtime.consumers;

import com.typesafe.config.Config;
import dev.parvi.entity.Limit;
import dev.parvi.protobuf.LimitRule;
import dev.parvi.runtime.outputs.ItemSettings;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** @param rules the numbers of {@code parvi.limits}, by the name of the limit */
public record LimitSettings(Map<String, LimitRule> rules) {
    private static final Map<String, Duration> RATES = Map.of(
            "per-second", Duration.ofSeconds(1), "per-minute", Duration.ofMinutes(1), "per-hour", Duration.ofHours(1));

    /** Throws an {@link IllegalArgumentException} that names the wrong key. */
    public static LimitSettings from(Config config) {
        var rules = new TreeMap<String, LimitRule>();
        for (var written : ItemSettings.of(config, "parvi.limits")) {
            var item = written.withKeys(Set.of("name", "at-once", "per-second", "per-minute", "per-hour", "paused"));
            var rule = LimitRule.newBuilder().setPaused(item.isOn("paused", false));
            if (item.has("at-once")) rule.setAtOnce(item.count("at-once", 1));
            RATES.forEach((key, period) -> {
                if (!item.has(key)) return;
                if (rule.getStarts() > 0)
                    throw new IllegalArgumentException(
                            item.at() + " may have only one of per-second, per-minute and per-hour");
                rule.setStarts(item.count(key, 1)).setPeriodMillis(period.toMillis());
            });
            if (rules.put(nameOf(item), rule.build()) != null)
                throw new IllegalArgumentException(item.at() + ".name: the limit " + nameOf(item) + " is there twice");
        }
        return new LimitSettings(rules);
    }

    private static String nameOf(ItemSettings item) {
        var name = item.text("name");
        try {
            return Limit.named(name).name();
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException(item.at() + "." + wrong.getMessage(), wrong);
        }
    }
}
