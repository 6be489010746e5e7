package dev.parvi.core.limits;

import dev.parvi.entity.util.BoundedMaps;
import dev.parvi.protobuf.LimitDemand;
import dev.parvi.protobuf.LimitTicket;
import dev.parvi.protobuf.LimitView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/** Decides which attempts of one limit may begin. Times are uptimes in milliseconds. Not thread-safe. */
final class Permits {
    static final long NEVER = Long.MAX_VALUE;

    /** A start counts for this much longer than its period, because requests take different times to reach the other system. */
    private static final int MARGIN_PERCENT = 6;

    private static final long MARGIN_MILLIS_MAX = 1_000;

    /** Starts that are up to this late are made up for. */
    private static final long CATCH_UP_MILLIS = 100;

    /** A node that is silent for longer may have failed, and would keep its permits until it is removed. */
    private static final long SILENCE_MILLIS_MAX = 1_500;

    private static final int KEYS_MAX = 10_000;

    private final long self;
    private final Map<Long, Node> nodes = new LinkedHashMap<>();

    /** When the attempts of the last period were known to have begun, oldest first. */
    private final Queue<Long> starts = new ArrayDeque<>();

    /** The number of the last permit of each key. */
    private final Map<Integer, Long> served = BoundedMaps.lastUsed(KEYS_MAX);

    private long granted;
    private double nextStartAt = Double.NEGATIVE_INFINITY;

    private static final class Node {
        final Set<Long> starting = new LinkedHashSet<>();
        final List<LimitTicket> ready = new ArrayList<>();
        LimitView state = LimitView.getDefaultInstance();
        int running;
        long heardAt;
    }

    /** @param self the node of the coordinator, which is never silent */
    Permits(long self) {
        this.self = self;
    }

    /** Replaces what is known of a node. A permit that it no longer lists may have been used, so it counts as a start. */
    void onDemand(long id, LimitDemand demand, long now) {
        var node = nodes.computeIfAbsent(id, first -> new Node());
        var before = new HashSet<>(node.starting);
        node.starting.clear();
        node.ready.clear();
        node.running = 0;
        node.state = demand.getState();
        node.heardAt = now;
        for (var ticket : demand.getTicketsList())
            if (ticket.getStage() == LimitTicket.Stage.RUNNING) node.running++;
            else if (before.remove(ticket.getId()) || ticket.getStage() == LimitTicket.Stage.GRANTED)
                node.starting.add(ticket.getId());
            else node.ready.add(ticket);
        before.forEach(begun -> starts.add(now));
    }

    /** Frees the permits of the other nodes. */
    void retain(Set<Long> members) {
        nodes.keySet().retainAll(members);
    }

    /** Grants all permits that are free. Returns when it must be called again, unless a demand arrives before. */
    long grant(long now) {
        var state = view(now);
        var rule = state.getRule();
        var window =
                rule.getPeriodMillis() + Math.min(MARGIN_MILLIS_MAX, rule.getPeriodMillis() * MARGIN_PERCENT / 100);
        while (!starts.isEmpty() && starts.element() + window <= now) starts.remove();
        if (state.getPaused() || rule.getPaused()) return NEVER;
        if (state.getRetryAfterMillis() > 0) return now + state.getRetryAfterMillis();
        for (var running = state.getRunning(); rule.getAtOnce() == 0 || running < rule.getAtOnce(); running++) {
            var next = next(now);
            if (next.isEmpty()) break;
            var starting = nodes.values().stream()
                    .mapToInt(node -> node.starting.size())
                    .sum();
            if (rule.getStarts() > 0 && starts.size() + starting >= rule.getStarts())
                return starts.isEmpty() ? NEVER : starts.element() + window;
            if (nextStartAt > now) return (long) Math.ceil(nextStartAt);
            nextStartAt = Math.max(nextStartAt, (double) (now - CATCH_UP_MILLIS)) + LimitRules.intervalOf(rule);
            var ticket = next.get().getValue();
            next.get().getKey().ready.remove(ticket);
            next.get().getKey().starting.add(ticket.getId());
            served.put(ticket.getKey(), ++granted);
        }
        return NEVER;
    }

    /** Returns the urgent ticket, or else any, whose key has waited longest for its turn. */
    private Optional<Map.Entry<Node, LimitTicket>> next(long now) {
        return nodes.entrySet().stream()
                .filter(each -> each.getKey() == self || now - each.getValue().heardAt <= SILENCE_MILLIS_MAX)
                .map(Map.Entry::getValue)
                .flatMap(node -> node.ready.stream().map(ticket -> Map.entry(node, ticket)))
                .min(Map.Entry.comparingByValue(Comparator.comparing((LimitTicket ticket) -> !ticket.getUrgent())
                        .thenComparingLong(ticket -> served.getOrDefault(ticket.getKey(), 0L))
                        .thenComparingLong(LimitTicket::getSinceMillis)));
    }

    /** Returns the tickets of a node that have a permit, and whose start it has not reported. */
    Set<Long> grantsOf(long node) {
        return nodes.containsKey(node) ? nodes.get(node).starting : Set.of();
    }

    /** Returns the sum of all nodes. While their releases or settings differ, the stricter numbers count. */
    LimitView view(long now) {
        var sum = LimitView.newBuilder();
        for (var node : nodes.values()) {
            var state = node.state;
            sum.setName(state.getName())
                    .setRule(LimitRules.stricter(sum.getRule(), state.getRule()))
                    .setUsed(sum.getUsed() || state.getUsed())
                    .setWaiting(sum.getWaiting() + state.getWaiting())
                    .setRunning(sum.getRunning() + node.running + node.starting.size())
                    .setOldestWaitMillis(Math.max(sum.getOldestWaitMillis(), state.getOldestWaitMillis()))
                    .setRetryAfterMillis(
                            Math.max(sum.getRetryAfterMillis(), node.heardAt + state.getRetryAfterMillis() - now));
            if (state.getSwitchedMillis() > sum.getSwitchedMillis())
                sum.setSwitchedMillis(state.getSwitchedMillis()).setPaused(state.getPaused());
        }
        return sum.build();
    }
}
