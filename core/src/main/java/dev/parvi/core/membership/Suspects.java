package dev.parvi.core.membership;

import dev.parvi.core.time.Moment;
import dev.parvi.protobuf.StoreMember;
import dev.parvi.protobuf.Suspect;
import dev.parvi.protobuf.Suspect.Cause;
import dev.parvi.protobuf.Suspect.Stage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides what this node appends to the roster in order to begin and end quarantines. The package description explains the protocol. Only
 * {@link #refusal} and {@link #convict} are thread-safe.
 */
final class Suspects {
    /**
     * The maximum number of suspects in the roster. Each change of the roster stores all entries again, so the list must stay short. Code that hangs
     * does not crash its node, and is thus less dangerous than code that fills the heap. Hanging code therefore gets at most half of the entries.
     */
    private static final int ENTRIES_MAX = 256;
    /** Each quarantine of a subject is longer than the last. After the subject has been free for this time, its earlier quarantines are forgotten. */
    private static final Duration REMEMBERED = Duration.ofDays(1);

    private final MembershipHost host;
    private final StoreMember self;
    private final Precedence precedence = new Precedence();
    /** The quarantines that this node has begun, until the roster shows them. */
    private final Map<CodeSubject, Cause> unrecorded = new ConcurrentHashMap<>();
    /**
     * The uptime at which this node has first read each quarantine. The length of a quarantine is counted from that read, because the stored time
     * comes from another node's clock and may be wrong.
     */
    private final Map<Suspect, Long> readAt = new HashMap<>();

    private final List<Pardon> pardons = new ArrayList<>();
    private volatile Map<CodeSubject, String> refusals = Map.of();

    /** An operator's request to end the quarantines of an entity. */
    private record Pardon(List<Suspect> quarantines, CompletableFuture<Boolean> result) {}

    Suspects(MembershipHost host, StoreMember self) {
        this.host = host;
        this.self = self;
    }

    @Nullable
    String refusal(CodeSubject subject) {
        var cause = unrecorded.isEmpty() ? null : unrecorded.get(subject);
        return cause != null ? SuspectText.refusal(subject, cause) : refusals.isEmpty() ? null : refusals.get(subject);
    }

    void convict(CodeSubject subject, Cause cause) {
        unrecorded.put(subject, cause);
    }

    void pardon(String entity, Roster roster, CompletableFuture<Boolean> result) {
        var quarantines = roster.quarantines().stream()
                .filter(suspect -> suspect.getEntity().equals(entity))
                .toList();
        if (quarantines.isEmpty()) result.complete(false);
        else pardons.add(new Pardon(quarantines, result));
    }

    /**
     * Updates the code that this node refuses to run. Besides quarantined code, that includes code that is filling the heap of another node. If that
     * node crashes, its work can arrive here before the roster shows the quarantine.
     */
    void onRoster(Roster roster, Moment now) {
        var refused = new HashMap<CodeSubject, String>();
        var quarantines = roster.quarantines();
        for (var suspect : roster.list().getSuspectsList())
            if (quarantines.contains(suspect) || fillsOtherHeap(suspect))
                refused.put(CodeSubject.of(suspect), SuspectText.refusal(CodeSubject.of(suspect), suspect.getCause()));
        refusals = refused;
        for (var suspect : quarantines) {
            unrecorded.remove(CodeSubject.of(suspect));
            if (readAt.putIfAbsent(suspect, now.uptime()) == null) host.onQuarantined(suspect);
        }
        readAt.keySet().retainAll(quarantines);
        for (var pardon : pardons)
            if (pardon.quarantines.stream().noneMatch(quarantines::contains)) pardon.result.complete(true);
        pardons.removeIf(pardon -> pardon.result.isDone());
    }

    private boolean fillsOtherHeap(Suspect suspect) {
        return suspect.getStage() == Stage.RUNNING
                && suspect.getCause() == Cause.FILLS_HEAP
                && suspect.getNode() != self.getId();
    }

    /**
     * Returns the roster that this node should append now.
     *
     * @param rank the number of nodes that should try to record the end of a quarantine before this node does
     */
    Optional<Roster> next(Roster roster, long rank, Moment now) {
        // When dangerous code ends, another thread may quarantine it. The code then moves from dangerousCode() to the
        // map unrecorded. The two maps are read in that same order, so that the code is found in at least one of them.
        var running = host.dangerousCode();
        var convicted = Map.copyOf(unrecorded);
        var stored = roster.list().getSuspectsList();
        if (stored.isEmpty() && running.isEmpty() && convicted.isEmpty()) return Optional.empty();

        var entries = new LinkedHashMap<CodeSubject, Suspect>();
        stored.forEach(suspect -> entries.put(CodeSubject.of(suspect), suspect));
        for (var suspect : stored)
            if (suspect.getStage() == Stage.RUNNING
                    && suspect.getNode() == self.getId()
                    && !running.containsKey(CodeSubject.of(suspect)))
                free(entries, suspect, suspect.getQuarantines(), now);
        convicted.forEach((subject, cause) -> enter(entries, subject, cause, Stage.QUARANTINED, now));
        running.forEach((subject, cause) -> {
            if (!entries.containsKey(subject) || entries.get(subject).getStage() == Stage.FREE)
                enter(entries, subject, cause, Stage.RUNNING, now);
        });
        endQuarantines(entries, rank, now);
        var changed = List.copyOf(entries.values());
        return changed.equals(stored) ? Optional.empty() : Optional.of(roster.suspecting(changed));
    }

    private void endQuarantines(Map<CodeSubject, Suspect> entries, long rank, Moment now) {
        var over = readAt.entrySet().stream()
                .filter(read -> now.uptime() - read.getValue()
                        >= host.quarantineLengths().of(read.getKey()).toMillis())
                .map(Map.Entry::getKey)
                .toList();
        if (over.isEmpty()) precedence.reset();
        else if (precedence.isTurnOf(rank, now.uptime()))
            over.forEach(suspect -> free(entries, suspect, suspect.getQuarantines() + 1, now));
        for (var pardon : pardons)
            if (!pardon.result.isDone()) pardon.quarantines.forEach(suspect -> free(entries, suspect, 0, now));
    }

    private static void free(Map<CodeSubject, Suspect> entries, Suspect suspect, int quarantines, Moment now) {
        var free = suspect.toBuilder()
                .setStage(Stage.FREE)
                .setQuarantines(quarantines)
                .setTimeMillis(now.millis());
        if (quarantines == 0) entries.remove(CodeSubject.of(suspect), suspect);
        else entries.replace(CodeSubject.of(suspect), suspect, free.build());
    }

    private void enter(Map<CodeSubject, Suspect> entries, CodeSubject subject, Cause cause, Stage stage, Moment now) {
        entries.values()
                .removeIf(each ->
                        each.getStage() == Stage.FREE && now.millis() - each.getTimeMillis() > REMEMBERED.toMillis());
        var earlier = entries.getOrDefault(subject, Suspect.getDefaultInstance());
        var max = cause == Cause.FILLS_HEAP ? ENTRIES_MAX : ENTRIES_MAX / 2;
        // If the list is full, code that is only suspected gets no entry. Quarantined code still gets an entry, because
        // a quarantine without an entry could never end.
        if (!entries.containsKey(subject) && entries.size() >= max && !dropOneFree(entries) && stage == Stage.RUNNING)
            return;
        entries.put(
                subject,
                earlier.toBuilder()
                        .setEntity(subject.entity())
                        .setConsumer(subject.consumer())
                        .setCause(cause)
                        .setStage(stage)
                        .setNode(self.getId())
                        .setAddress(self.getAddress())
                        .setTimeMillis(now.millis())
                        .build());
    }

    private static boolean dropOneFree(Map<CodeSubject, Suspect> entries) {
        return entries.values().stream()
                .filter(each -> each.getStage() == Stage.FREE)
                .findFirst()
                .filter(entries.values()::remove)
                .isPresent();
    }
}
