package dev.parvi.core.limits;

import dev.parvi.entity.util.BoundedMaps;
import dev.parvi.protobuf.LimitDemand;
import dev.parvi.protobuf.LimitTicket;
import dev.parvi.protobuf.LimitView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Decides which attempts of one limit may begin. Times are uptimes in milliseconds. Not thread-safe. */
final class Permits {
    static final long NEVER = Long.MAX_VALUE;

    /** Starts that are up to this late are made up for. */
    private static final long CATCH_UP_MILLIS = 100;

    /** A node that is silent for longer may have failed, and would keep its permits until it is removed. */
    private static final long SILENCE_MILLIS_MAX = 1_500;

    private static final int KEYS_MAX = 10_000;

    private final long self;
    private final Map<Long, Node> nodes = new LinkedHashMap<>();
    private final RecentStarts starts = new RecentStarts();

    /** The number of the last permit of each key. */
    private final Map<Integer, Long> served = BoundedMaps.lastUsed(KEYS_MAX);

    private long granted;
    private double nextStartAt = Double.NEGATIVE_INFINITY;

    private static final class Node {
        /** When each permit was granted whose start is not reported yet, by ticket. */
        Map<Long, Long> starting = new LinkedHashMap<>();

        /** The running attempts with a permit of this coordinator, by ticket. */
        Map<Long, RecentStarts.Start> begun = new HashMap<>();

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
        var granted = node.starting;
        var begun = node.begun;
        node.starting = new LinkedHashMap<>();
        node.begun = new HashMap<>();
        node.ready.clear();
        node.running = 0;
        node.state = demand.getState();
        node.heardAt = now;
        for (var ticket : demand.getTicketsList()) {
            var grantedAt = granted.remove(ticket.getId());
            if (ticket.getStage() == LimitTicket.Stage.RUNNING) {
                node.running++;
                var start = grantedAt == null ? begun.remove(ticket.getId()) : starts.onRunning(grantedAt, now);
                if (start != null) node.begun.put(ticket.getId(), start);
            } else if (grantedAt != null || ticket.getStage() == LimitTicket.Stage.GRANTED)
                node.starting.put(ticket.getId(), grantedAt == null ? now : grantedAt);
            else node.ready.add(ticket);
        }
        granted.keySet().forEach(gone -> starts.onGone(now));
        begun.values().forEach(ended -> starts.onEnded(ended, now));
    }

    /** Frees the permits of the other nodes. */
    void retain(Set<Long> members) {
        nodes.keySet().retainAll(members);
    }

    /** Grants all permits that are free. Returns when it must be called again, unless a demand arrives before. */
    long grant(long now) {
        var state = view(now);
        var rule = state.getRule();
        var nextExpiry = starts.expire(rule, now);
        if (state.getPaused() || rule.getPaused()) return NEVER;
        if (state.getRetryAfterMillis() > 0) return now + state.getRetryAfterMillis();
        for (var running = state.getRunning(); rule.getAtOnce() == 0 || running < rule.getAtOnce(); running++) {
            var next = next(now);
            if (next.isEmpty()) break;
            var starting = nodes.values().stream()
                    .mapToInt(node -> node.starting.size())
                    .sum();
            if (rule.getStarts() > 0 && starts.size() + starting >= rule.getStarts()) return nextExpiry;
            if (nextStartAt > now) return (long) Math.ceil(nextStartAt);
            nextStartAt = Math.max(nextStartAt, (double) (now - CATCH_UP_MILLIS)) + LimitRules.intervalOf(rule);
            var ticket = next.get().getValue();
            next.get().getKey().ready.remove(ticket);
            next.get().getKey().starting.put(ticket.getId(), now);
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
        return nodes.containsKey(node) ? nodes.get(node).starting.keySet() : Set.of();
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
