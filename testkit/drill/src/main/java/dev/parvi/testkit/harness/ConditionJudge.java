package dev.parvi.testkit.harness;

import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.util.JsonFormat;
import dev.parvi.core.conditions.Conditions;
import dev.parvi.protobuf.ConditionList;
import dev.parvi.servers.TestLimits;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Judges what nodes report: while a fault lasts, each healthy node must name its subject, and after the repair no node may report a problem. */
public final class ConditionJudge {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private ConditionJudge() {}

    /** Returns the subject of the conditions about a running node. */
    public static String subjectOf(TestNode node) {
        var status = Struct.newBuilder();
        read(node, "/status", status);
        return Conditions.hostAndPort(status.getFieldsOrThrow("address").getStringValue());
    }

    /** Waits until each node reports a problem of this subject. Returns how long that took. */
    public static Duration requireProblemOf(String subject, List<TestNode> nodes) {
        return require(
                "a problem of " + subject,
                nodes,
                list -> list.getConditionsList().stream()
                        .anyMatch(each ->
                                Conditions.isProblem(each) && each.getSubject().equals(subject)));
    }

    /** Waits until no node reports a problem. Returns how long that took. */
    public static Duration requireNoProblem(List<TestNode> nodes) {
        return require("no problem", nodes, ConditionList::getHealthy);
    }

    private static Duration require(String wanted, List<TestNode> nodes, Predicate<ConditionList> isMet) {
        var begun = System.nanoTime();
        for (var node : nodes)
            for (var list = conditionsOf(node); !isMet.test(list); list = conditionsOf(node)) {
                if (System.nanoTime() - begun > TestLimits.WAIT_MAX.toNanos())
                    throw new AssertionError(node.managementUrl() + " should report " + wanted + ", but has " + list);
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
        return Duration.ofNanos(System.nanoTime() - begun);
    }

    public static ConditionList conditionsOf(TestNode node) {
        var list = ConditionList.newBuilder();
        read(node, "/conditions", list);
        return list.build();
    }

    private static void read(TestNode node, String path, Message.Builder into) {
        try {
            JsonFormat.parser()
                    .merge(TestNode.send("GET", node.managementUrl() + path, "").body(), into);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
