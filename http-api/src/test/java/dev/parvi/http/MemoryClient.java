package dev.parvi.http;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.http.proto.WalletEvent;
import dev.parvi.http.proto.WalletState;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OutcomeRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Runs real pipelines in memory, one command at a time, and simulates message loss as the test specifies. */
final class MemoryClient implements EntityClient {
    /** What happens to one attempt. */
    enum Delivery {
        ANSWERED,
        /** The command is executed, but never answered. */
        EXECUTED_AND_SILENT,
        EXECUTED_AND_UNKNOWN,
        /** The command does not arrive. */
        SILENT,
        NOT_SERVED,
        /** The command is executed, and answered when the test releases it. */
        HELD,
        /** The command is executed in the caller's thread, which blocks until the test releases it. */
        STUCK,
        CLIENT_THROWS,
        CLIENT_FAILS
    }

    private final WalletEntity entity = new WalletEntity();
    private final Map<String, CommandPipeline<WalletState, WalletEvent>> pipelines = new HashMap<>();
    private final List<StoredOutcome> journal = new ArrayList<>();
    private final Map<String, List<EventRecord>> events = new HashMap<>();
    private final Deque<Delivery> deliveries = new ArrayDeque<>();
    private final List<EntityCommand> attempts = new ArrayList<>();
    private CompletableFuture<Void> held = new CompletableFuture<>();
    private Delivery usual = Delivery.ANSWERED;
    private int stored;

    synchronized void nextDeliveries(Delivery... next) {
        deliveries.addAll(List.of(next));
    }

    synchronized void from(Delivery now) {
        usual = now;
    }

    /** Sends the responses that were held back. */
    void release() {
        CompletableFuture<Void> released;
        synchronized (this) {
            released = held;
            held = new CompletableFuture<>();
            notifyAll();
        }
        released.complete(null);
    }

    synchronized int stored() {
        return stored;
    }

    synchronized List<EntityCommand> attempts() {
        return List.copyOf(attempts);
    }

    synchronized void forgetAttempts() {
        attempts.clear();
        deliveries.clear();
        usual = Delivery.ANSWERED;
    }

    /** Returns at most {@code max} events of an entity after a revision. */
    synchronized List<EventRecord> events(String id, long beyond, int max) {
        var all = events.getOrDefault(id, List.of());
        var from = (int) Math.min(beyond, all.size());
        return List.copyOf(all.subList(from, Math.min(all.size(), from + max)));
    }

    /** Returns the number of events of an entity. */
    synchronized long head(String id) {
        return events.getOrDefault(id, List.of()).size();
    }

    /** Returns the stored outcome of the command with this key. */
    synchronized Optional<OutcomeRecord> outcome(String id, String key) {
        return journal.stream()
                .filter(stored -> stored.id.equals(id)
                        && stored.outcome.getIdempotencyKey().equals(key))
                .map(StoredOutcome::outcome)
                .findFirst();
    }

    /** Returns the revisions of all entities with events, by id. */
    synchronized SortedMap<String, Long> heads() {
        var heads = new TreeMap<String, Long>();
        pipelines.forEach((id, pipeline) -> heads.put(id, pipeline.revision()));
        heads.values().removeIf(revision -> revision == 0);
        return heads;
    }

    /** Returns the states of all entities with events, by id. */
    synchronized SortedMap<String, WalletState> states() {
        var states = new TreeMap<String, WalletState>();
        pipelines.forEach((id, pipeline) -> {
            if (pipeline.revision() > 0) states.put(id, pipeline.state());
        });
        return states;
    }

    @Override
    public synchronized CompletableFuture<CommandOutcome> ask(EntityCommand command) {
        attempts.add(command);
        var delivery = deliveries.isEmpty() ? usual : deliveries.removeFirst();
        return switch (delivery) {
            case ANSWERED -> CompletableFuture.completedFuture(carryOut(command));
            case EXECUTED_AND_SILENT -> {
                carryOut(command);
                yield new CompletableFuture<>();
            }
            case EXECUTED_AND_UNKNOWN -> {
                carryOut(command);
                yield CompletableFuture.completedFuture(new OutcomeUnknown("the answer was lost"));
            }
            case SILENT -> new CompletableFuture<>();
            case NOT_SERVED -> CompletableFuture.completedFuture(new NotServing("the shard is moving"));
            case HELD -> {
                var outcome = carryOut(command);
                yield held.thenApply(released -> outcome);
            }
            case STUCK -> {
                awaitRelease();
                yield CompletableFuture.completedFuture(carryOut(command));
            }
            case CLIENT_THROWS -> throw new IllegalStateException("the client is broken");
            case CLIENT_FAILS -> CompletableFuture.failedFuture(new IllegalStateException("the client is broken"));
        };
    }

    /** Does not block other callers. */
    private synchronized void awaitRelease() {
        var mine = held;
        try {
            while (held == mine) wait();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private record StoredOutcome(String id, OutcomeRecord outcome) {}

    private CommandOutcome carryOut(EntityCommand command) {
        var limits = new CommandPipeline.Limits(128, Duration.ofHours(24));
        return pipelines
                .computeIfAbsent(command.id(), id -> CommandPipeline.of(entity, id, limits))
                .decide(command, Instant.now())
                .fold(CommandPipeline.Decision.Answer::outcome, append -> {
                    stored += append.events().size();
                    events.computeIfAbsent(command.id(), id -> new ArrayList<>())
                            .addAll(append.events());
                    append.events().stream()
                            .filter(EventRecord::hasOutcome)
                            .forEach(event -> journal.add(new StoredOutcome(command.id(), event.getOutcome())));
                    return append.outcome();
                });
    }
}
