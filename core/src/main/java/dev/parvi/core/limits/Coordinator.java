package dev.parvi.core.limits;

import dev.parvi.protobuf.LimitGrants;
import dev.parvi.protobuf.LimitMessage;
import dev.parvi.protobuf.LimitsView;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The permits of all limits, on the oldest node. Times are uptimes in milliseconds. Not thread-safe. */
final class Coordinator {
    private final long self;
    private final Map<String, Permits> byName = new TreeMap<>();

    /** The sequence number of the last message of each node. */
    private final Map<Long, Long> heard = new HashMap<>();

    /** The nodes that may have permits of the coordinator before this one, and have not listed them yet. Nothing is granted meanwhile. */
    private final Set<Long> awaited;

    Coordinator(long self, Collection<Long> serving) {
        this.self = self;
        this.awaited = new HashSet<>(serving);
    }

    void onMembers(List<Long> serving, Set<Long> members) {
        awaited.retainAll(serving);
        heard.keySet().retainAll(members);
        byName.values().forEach(permits -> permits.retain(members));
    }

    void onDemands(LimitMessage message, long now) {
        if (message.getSequence() <= heard.getOrDefault(message.getSender(), 0L)) return;
        heard.put(message.getSender(), message.getSequence());
        awaited.remove(message.getSender());
        for (var demand : message.getDemands().getLimitsList())
            byName.computeIfAbsent(demand.getState().getName(), first -> new Permits(self))
                    .onDemand(message.getSender(), demand, now);
    }

    /** As {@link Permits#grant}. */
    long grant(long now) {
        var next = Permits.NEVER;
        if (awaited.isEmpty()) for (var permits : byName.values()) next = Math.min(next, permits.grant(now));
        return next;
    }

    LimitGrants grantsOf(long node) {
        var grants = LimitGrants.newBuilder();
        byName.values().forEach(permits -> grants.addAllTickets(permits.grantsOf(node)));
        return grants.build();
    }

    LimitsView view(long now) {
        var view = LimitsView.newBuilder();
        byName.forEach(
                (name, permits) -> view.addLimits(permits.view(now).toBuilder().setName(name)));
        return view.build();
    }
}
