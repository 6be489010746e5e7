package dev.parvi.core.limits;

import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.LimitDemand;
import dev.parvi.protobuf.LimitRule;
import dev.parvi.protobuf.LimitTicket;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** The tickets of one limit on one node. Not thread-safe. */
final class LimitQueue {
    /** This many usual steps, and as many urgent ones, are prepared for their permits. */
    private static final int NEXT_MAX = 16;

    /** Each attempt has a thread. */
    private static final int ACTIVE_MAX = 256;

    private static final Comparator<StepTicket> OLDEST_FIRST =
            Comparator.<StepTicket>comparingLong(ticket -> ticket.sinceMillis).thenComparingLong(ticket -> ticket.id);

    final String name;
    private final LimitRule configured;
    private final Line usual = new Line();
    private final Line urgent = new Line();

    /** All tickets without a permit. */
    private final NavigableSet<StepTicket> waiting = new TreeSet<>(OLDEST_FIRST);

    /** The tickets that have left their line, by id. */
    private final Map<Long, StepTicket> active = new LinkedHashMap<>();

    /** The tickets whose attempts were given up, but still run. {@link HangingSteps} bounds them. */
    private final Set<StepTicket> abandoned = new LinkedHashSet<>();

    private LimitRule defined = LimitRule.getDefaultInstance();
    private long pausedUntil;
    private boolean isUsed;
    private boolean isPaused;
    private long switchedMillis;
    private CompletableFuture<Void> confirmed = Futures.done();

    /** Serves its keys in turn, and the oldest ticket of each. */
    private static final class Line {
        private final Map<Integer, NavigableSet<StepTicket>> byKey = new LinkedHashMap<>();

        void add(StepTicket ticket) {
            byKey.computeIfAbsent(ticket.key, first -> new TreeSet<>(OLDEST_FIRST))
                    .add(ticket);
        }

        void remove(StepTicket ticket) {
            byKey.computeIfPresent(
                    ticket.key, (key, tickets) -> tickets.remove(ticket) && tickets.isEmpty() ? null : tickets);
        }

        /** Prefers a key that has no ticket among the next. */
        StepTicket take(List<Integer> nextKeys) {
            var key = byKey.keySet().stream()
                    .filter(each -> !nextKeys.contains(each))
                    .findFirst()
                    .orElse(byKey.keySet().iterator().next());
            var tickets = Objects.requireNonNull(byKey.remove(key));
            var oldest = Objects.requireNonNull(tickets.pollFirst());
            if (!tickets.isEmpty()) byKey.put(key, tickets);
            return oldest;
        }
    }

    /** @param configured the numbers of the settings, which replace the numbers of the code */
    LimitQueue(String name, LimitRule configured) {
        this.name = name;
        this.configured = configured;
    }

    /** Takes the numbers of a step's code. Returns false if another step has had other ones. */
    boolean define(LimitRule rule) {
        var fits = defined.equals(rule) || defined.getSerializedSize() == 0;
        defined = LimitRules.stricter(defined, rule);
        return fits;
    }

    void add(StepTicket ticket) {
        isUsed = true;
        waiting.add(ticket);
        (ticket.isUrgent ? urgent : usual).add(ticket);
    }

    void remove(StepTicket ticket) {
        waiting.remove(ticket);
        abandoned.remove(ticket);
        if (active.remove(ticket.id) == null) (ticket.isUrgent ? urgent : usual).remove(ticket);
    }

    void abandon(StepTicket ticket) {
        if (ticket.hasPermit() && active.remove(ticket.id) != null) abandoned.add(ticket);
    }

    /** Returns the tickets that are now among the next. */
    List<StepTicket> advance() {
        var taken = new ArrayList<StepTicket>();
        // A prepared step counts as begun if its node crashes.
        if (isPaused || configured.getPaused()) return taken;
        for (var line : List.of(urgent, usual)) {
            var keys = new ArrayList<Integer>();
            for (var ticket : active.values())
                if (!ticket.hasPermit() && ticket.isUrgent == (line == urgent)) keys.add(ticket.key);
            while (!line.byKey.isEmpty() && keys.size() < NEXT_MAX && active.size() < ACTIVE_MAX) {
                var ticket = line.take(keys);
                ticket.stage = LimitTicket.Stage.PREPARING;
                keys.add(ticket.key);
                active.put(ticket.id, ticket);
                taken.add(ticket);
            }
        }
        return taken;
    }

    /** Returns the ticket if it has waited for this permit. A permit that has crossed a pause is used after it. */
    Optional<StepTicket> grant(long id, long now) {
        var ticket = active.get(id);
        if (ticket == null || ticket.stage != LimitTicket.Stage.READY || isPaused || now < pausedUntil)
            return Optional.empty();
        ticket.stage = LimitTicket.Stage.GRANTED;
        waiting.remove(ticket);
        return Optional.of(ticket);
    }

    void pauseUntil(long uptime) {
        pausedUntil = Math.max(pausedUntil, uptime);
    }

    /** Takes the decision of an operator, unless there is a later one. Resuming also ends the pause that a step has asked for. */
    void onSwitched(boolean pauses, long millis) {
        if (millis >= switchedMillis) confirmed.complete(null);
        if (millis <= switchedMillis) return;
        isPaused = pauses;
        switchedMillis = millis;
        if (!pauses) pausedUntil = 0;
    }

    /** Completes when the change, or a later one, has come back from the coordinator. */
    CompletableFuture<Void> setPaused(boolean pauses, long nowMillis) {
        onSwitched(pauses, Math.max(nowMillis, switchedMillis + 1));
        confirmed = new CompletableFuture<>();
        return confirmed;
    }

    LimitDemand demand(long uptime, long millis) {
        var demand = LimitDemand.newBuilder();
        var rule = defined.toBuilder().mergeFrom(configured).build();
        var counted = new ArrayList<>(active.values());
        if (rule.getAtOnce() > 0) counted.addAll(abandoned);
        for (var ticket : counted)
            if (ticket.stage != LimitTicket.Stage.PREPARING)
                demand.addTicketsBuilder()
                        .setId(ticket.id)
                        .setStage(ticket.stage)
                        .setKey(ticket.key)
                        .setUrgent(ticket.isUrgent)
                        .setSinceMillis(ticket.sinceMillis);
        demand.getStateBuilder()
                .setName(name)
                .setRule(rule)
                .setWaiting(waiting.size())
                .setUsed(isUsed)
                .setOldestWaitMillis(waiting.isEmpty() ? 0 : Math.max(0, millis - waiting.first().sinceMillis))
                .setRetryAfterMillis(Math.max(0, pausedUntil - uptime))
                .setPaused(isPaused)
                .setSwitchedMillis(switchedMillis);
        return demand.build();
    }
}
