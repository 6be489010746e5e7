package dev.parvi.core.limits;

import dev.parvi.entity.Limit;
import dev.parvi.protobuf.LimitDemands;
import dev.parvi.protobuf.LimitMessage;
import dev.parvi.protobuf.LimitRule;
import dev.parvi.protobuf.LimitUse;
import dev.parvi.protobuf.LimitView;
import dev.parvi.protobuf.LimitsView;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** One node's side of all limits. Thread-safe. */
public final class Limits {
    /** How often the host calls {@link #onMembers}, which repeats the messages that may be lost. */
    public static final Duration CHECKED_EVERY = Duration.ofMillis(500);

    /** The demands of a node must fit into a message. */
    private static final int NAMES_MAX = 100;

    private final LimitsHost host;
    private final Map<String, LimitQueue> queues = new TreeMap<>();
    private final Set<String> defined = new HashSet<>();
    private List<Long> serving = List.of();
    private Set<Long> members = Set.of();
    private @Nullable Coordinator coordinator;
    private LimitsView view = LimitsView.getDefaultInstance();
    private Runnable cancelAlarm = () -> {};
    private long ids;
    private boolean isFlushPlanned;

    /** @param configured the numbers of the settings, by name */
    public Limits(LimitsHost host, Map<String, LimitRule> configured) {
        this.host = host;
        configured.forEach((name, rule) -> queues.put(name, new LimitQueue(name, rule)));
    }

    /**
     * Takes the numbers of a step's code, before its ticket is ready. Throws {@link IllegalArgumentException} if there are too many limits.
     *
     * @param onAdvice gets a sentence if another step has had other numbers
     */
    public synchronized void define(Limit limit, Consumer<String> onAdvice) {
        if (defined.size() >= NAMES_MAX && !defined.contains(limit.name()))
            throw new IllegalArgumentException("the limit " + limit.name() + " is one too many, because there may be "
                    + NAMES_MAX + "; use one limit with forKey");
        defined.add(limit.name());
        if (!queueOf(limit.name()).define(LimitRules.of(limit)))
            onAdvice.accept("steps give the limit " + limit.name()
                    + " different numbers, and the lowest count; declare it once, as a constant");
    }

    /** @param sinceMillis when the step has begun to wait, perhaps on another node */
    public synchronized StepTicket enqueue(LimitUse use, long sinceMillis, StepTicket.Holder holder) {
        var queue = queueOf(use.getName());
        var ticket = new StepTicket(this, queue, use, sinceMillis, holder);
        change(now -> queue.add(ticket));
        return ticket;
    }

    /** Returns a number above 0 that this node has not used. */
    public synchronized long nextId() {
        return ++ids;
    }

    /** Returns the limits of the whole cluster, as they were at the last check. */
    public synchronized LimitsView view() {
        return view;
    }

    /** Returns a warning for each of these names that no step in the cluster has used. Code names its limits only when it runs. */
    public synchronized List<String> warningsOfUnused(Set<String> configured) {
        var used = view.getLimitsList().stream()
                .filter(LimitView::getUsed)
                .map(LimitView::getName)
                .toList();
        return configured.stream()
                .filter(name -> !used.contains(name))
                .map(name -> "The setting parvi.limits names the limit " + name
                        + ", which no step has used since the start. If the code has another name, the setting has no effect. Limits in use: "
                        + (used.isEmpty() ? "none" : String.join(", ", used)))
                .toList();
    }

    /** Pauses or resumes a limit in the whole cluster, for as long as any of its nodes runs. Completes when the coordinator has the change. */
    public synchronized CompletableFuture<Void> setPaused(String name, boolean isPaused) {
        change(now -> {});
        return queueOf(name).setPaused(isPaused, host.millis());
    }

    /** Returns whether a node has left the cluster, or has never been in it. */
    public synchronized boolean isGone(long node) {
        return !members.isEmpty() && !members.contains(node);
    }

    /**
     * Takes the nodes that can run steps.
     *
     * @param serving those that neither join nor leave, oldest first
     */
    public synchronized void onMembers(List<Long> serving, Set<Long> members) {
        this.serving = serving;
        this.members = members;
        if (!isCoordinator(host.nodeId())) coordinator = null;
        else if (coordinator == null) coordinator = new Coordinator(host.nodeId(), serving);
        var own = coordinator;
        if (own != null) {
            own.onMembers(serving, members);
            var sum = own.view(host.uptime());
            if (sum.getLimitsCount() > 0)
                members.forEach(node -> send(node, LimitMessage.newBuilder().setView(sum)));
        }
        change(now -> {});
    }

    public synchronized void receive(LimitMessage message) {
        if (message.hasDemands()) {
            if (coordinator == null || !members.contains(message.getSender())) return;
            coordinator.onDemands(message, host.uptime());
            grant();
        } else if (!isCoordinator(message.getSender())) return;
        for (long id : message.getGrants().getTicketsList())
            for (var queue : queues.values())
                queue.grant(id, host.uptime()).ifPresent(ticket -> notify(ticket, ticket.holder::onGranted));
        if (message.hasView()) view = message.getView();
        for (var limit : message.getView().getLimitsList())
            queueOf(limit.getName()).onSwitched(limit.getPaused(), limit.getSwitchedMillis());
    }

    /** Applies a change at the current uptime. Changes that follow each other closely share one message. */
    synchronized void change(LongConsumer change) {
        change.accept(host.uptime());
        if (!isFlushPlanned) host.after(Duration.ZERO, this::flush);
        isFlushPlanned = true;
    }

    private synchronized void flush() {
        isFlushPlanned = false;
        var demands = LimitDemands.newBuilder();
        for (var queue : queues.values()) {
            queue.advance().forEach(ticket -> notify(ticket, ticket.holder::onNext));
            demands.addLimits(queue.demand(host.uptime(), host.millis()));
        }
        if (!serving.isEmpty()) send(serving.get(0), LimitMessage.newBuilder().setDemands(demands));
    }

    private synchronized void grant() {
        var own = coordinator;
        if (own == null) return;
        var now = host.uptime();
        var next = own.grant(now);
        cancelAlarm.run();
        if (next != Permits.NEVER) cancelAlarm = host.after(Duration.ofMillis(next - now), this::grant);
        for (long node : members) {
            var grants = own.grantsOf(node);
            if (grants.getTicketsCount() > 0)
                send(node, LimitMessage.newBuilder().setGrants(grants));
        }
    }

    private void notify(StepTicket ticket, Consumer<StepTicket> callback) {
        host.after(Duration.ZERO, () -> {
            if (!ticket.isClosed()) callback.accept(ticket);
        });
    }

    private void send(long node, LimitMessage.Builder content) {
        var message = content.setSender(host.nodeId()).setSequence(nextId()).build();
        if (node == host.nodeId()) receive(message);
        else host.send(node, message);
    }

    private boolean isCoordinator(long node) {
        return !serving.isEmpty() && serving.get(0) == node;
    }

    private LimitQueue queueOf(String name) {
        return queues.computeIfAbsent(name, first -> new LimitQueue(name, LimitRule.getDefaultInstance()));
    }

    public LimitsHost host() {
        return host;
    }
}
