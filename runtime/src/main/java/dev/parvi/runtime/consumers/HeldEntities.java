package dev.parvi.runtime.consumers;

import dev.parvi.protobuf.HeldEntity;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The entities whose events wait because one of them failed, and the times of the next attempts. */
final class HeldEntities {
    /** A worker reads no more events while it holds this many entities, because the cause is probably not in the events. */
    private static final int MAX = 1_000;

    /** With the longest pause, these attempts take a day. */
    private static final int ATTEMPTS_MAX = 300;

    private static final int DOUBLINGS_MAX = 20;
    private static final Duration PAUSE_MIN = Duration.ofSeconds(1);
    private static final Duration PAUSE_MAX = Duration.ofMinutes(5);
    private static final int FAILURE_LENGTH_MAX = 500;

    private final Map<String, HeldEntity> byName = new LinkedHashMap<>();

    void replaceAll(Collection<HeldEntity> all) {
        byName.clear();
        all.forEach(this::put);
    }

    /** Adds or replaces an entity, whose last known event stays the same. */
    void put(HeldEntity entity) {
        byName.merge(
                entity.getEntity(),
                entity,
                (before, next) -> next.toBuilder()
                        .setLastRevision(before.getLastRevision())
                        .build());
    }

    /** Records an event from the feed. It is delivered later if the entity is held. */
    void onRead(String entity, long revision) {
        byName.computeIfPresent(
                entity,
                (name, held) -> held.toBuilder()
                        .setLastRevision(Math.max(held.getLastRevision(), revision))
                        .build());
    }

    void remove(String entity) {
        byName.remove(entity);
    }

    boolean contains(String entity) {
        return byName.containsKey(entity);
    }

    Collection<HeldEntity> all() {
        return byName.values();
    }

    int size() {
        return byName.size();
    }

    /** Returns the entities whose next event has not failed yet. */
    Set<String> waiting() {
        return byName.values().stream()
                .filter(each -> each.getAttempts() == 0)
                .map(HeldEntity::getEntity)
                .collect(Collectors.toUnmodifiableSet());
    }

    boolean isFull() {
        return size() >= MAX;
    }

    /** Returns the entities whose next attempt is due, or was planned by a clock that was wrong. */
    List<HeldEntity> due(long nowMillis) {
        return byName.values().stream()
                .filter(each -> each.getRetryMillis() > 0)
                .filter(each ->
                        each.getRetryMillis() <= nowMillis || each.getRetryMillis() > nowMillis + PAUSE_MAX.toMillis())
                .toList();
    }

    /**
     * Creates the entry for an event that failed. After the last automatic attempt, the entity waits for an operator.
     *
     * @param attempts the number of attempts for this event
     */
    static HeldEntity failed(String entity, long revision, int attempts, Throwable failure) {
        var pause = PAUSE_MIN.multipliedBy(1L << Math.min(attempts - 1, DOUBLINGS_MAX));
        var next = System.currentTimeMillis() + (pause.compareTo(PAUSE_MAX) < 0 ? pause : PAUSE_MAX).toMillis();
        var message = failure.toString();
        return HeldEntity.newBuilder()
                .setEntity(entity)
                .setRevision(revision)
                .setAttempts(attempts)
                .setFailure(message.substring(0, Math.min(message.length(), FAILURE_LENGTH_MAX)))
                .setRetryMillis(attempts < ATTEMPTS_MAX ? next : 0)
                .build();
    }

    /** Creates the entry for an entity whose events from this revision on are delivered from its history in the next step. */
    static HeldEntity waiting(String entity, long revision) {
        return HeldEntity.newBuilder()
                .setEntity(entity)
                .setRevision(revision)
                .setRetryMillis(1)
                .build();
    }
}
