package dev.parvi.core.limits;

import dev.parvi.entity.Limit;
import dev.parvi.protobuf.LimitRule;
import dev.parvi.protobuf.LimitUse;

/** Converts and combines the numbers of limits. */
public final class LimitRules {
    private LimitRules() {}

    public static LimitRule of(Limit limit) {
        return LimitRule.newBuilder()
                .setAtOnce(limit.runningMax())
                .setStarts(limit.startsMax())
                .setPeriodMillis(limit.period().toMillis())
                .build();
    }

    /** Keys with the same hash only share their turn. */
    public static LimitUse useOf(Limit limit) {
        return LimitUse.newBuilder()
                .setName(limit.name())
                .setKey(limit.key().hashCode())
                .setUrgent(limit.isUrgent())
                .build();
    }

    static LimitRule stricter(LimitRule one, LimitRule other) {
        var rule = (intervalOf(one) >= intervalOf(other) ? one : other).toBuilder();
        var lower = Math.min(one.getAtOnce(), other.getAtOnce());
        return rule.setAtOnce(lower > 0 ? lower : one.getAtOnce() + other.getAtOnce())
                .setPaused(one.getPaused() || other.getPaused())
                .build();
    }

    /** Returns the milliseconds between two starts. */
    static double intervalOf(LimitRule rule) {
        return rule.getStarts() == 0 ? 0 : (double) rule.getPeriodMillis() / rule.getStarts();
    }
}
