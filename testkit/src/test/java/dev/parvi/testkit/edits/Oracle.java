package dev.parvi.testkit.edits;

import dev.parvi.process.StepOutcome;
import dev.parvi.protobuf.ProcessInfo.Status;
import dev.parvi.testkit.edits.Statement.Kind;
import dev.parvi.testkit.errands.Note;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Plays the provider, and judges processes by their effects and by the values that their functions read. It reads no journal. */
final class Oracle {
    static final String UNDO = "undo-";
    static final String CLEANUP = "cleanup-";

    private final Program program;
    private final BooleanSupplier hasOutage;

    /** False in a cluster, where the oracle sees neither restores, nor jumps of clocks, nor the order of effects. Steps are then judged by their keys. */
    private final boolean seesTimeline;

    /** The engine would take an exception in a function for a bug, so violations are collected. */
    private final Set<String> violations = new LinkedHashSet<>();

    /** Keys and random numbers, which must be the same after a restore. */
    private final Map<String, String> lasting = new HashMap<>();

    /** The compensations of the latest replay, by process. */
    private final Map<String, List<String>> registered = new HashMap<>();

    /** The processes that the operator has ended with code that does not fit them. They may lack compensations, but repeat nothing. */
    private final Set<String> abandoned = new HashSet<>();

    private Timeline timeline = new Timeline(List.of(), Set.of(), Map.of(), Map.of(), Set.of());

    /** What a restore takes back. A repeated step then counts again, provided that it has its earlier key. */
    record Timeline(
            List<String> effects,
            Set<String> refusedKeys,
            Map<String, String> waits,
            Map<String, Instant> cancellations,
            Set<String> promised) {
        Timeline {
            effects = new ArrayList<>(effects);
            refusedKeys = new HashSet<>(refusedKeys);
            waits = new HashMap<>(waits);
            cancellations = new HashMap<>(cancellations);
            promised = new HashSet<>(promised);
        }
    }

    Oracle(Program program, BooleanSupplier hasOutage, boolean seesTimeline) {
        this.seesTimeline = seesTimeline;
        this.program = program;
        this.hasOutage = hasOutage;
    }

    static String nameOf(String id, Note request) {
        return id + ":" + request.getText();
    }

    Timeline backUp() {
        return new Timeline(
                timeline.effects, timeline.refusedKeys, timeline.waits, timeline.cancellations, timeline.promised);
    }

    void restore(Timeline backup) {
        timeline = backup;
    }

    void charge(String key, String name, String label) throws IOException {
        requireKey(key, name + " " + label);
        if (!timeline.refusedKeys.contains(key)) execute(name + " " + label);
    }

    /** Refuses the charge from now on, and refunds it if it has arrived. */
    void refund(StepOutcome<?> step, String name, String label) throws IOException {
        requireKey(step.key(), name + " " + label);
        requireKey(step.undoKey(), name + " " + UNDO + label);
        timeline.refusedKeys.add(step.key());
        if (timeline.effects.contains(name + " " + label)) execute(name + " " + UNDO + label);
        else if (seesTimeline && !step.isUnknown())
            report("misread: the undo of " + name + " " + label + " takes the step for done");
    }

    private void execute(String request) throws IOException {
        if (hasOutage.getAsBoolean()) throw new IOException("the request is lost");
        if (seesTimeline && !timeline.effects.contains(request)) timeline.effects.add(request);
        if (hasOutage.getAsBoolean()) throw new IOException("the answer is lost");
    }

    private void requireKey(String key, String request) {
        if (key.length() > 255 || key.chars().anyMatch(each -> each <= ' ' || each > '~'))
            report("header: the key " + key + " does not fit into one");
        requirePair(lasting, "key", request, key);
    }

    void onAdded(Note note) {
        if (timeline.effects.contains(note.getText()) && note.getAmount() == 0) report("twice: " + note.getText());
        timeline.effects.add(note.getText());
    }

    void onRegistered(String name, String compensation) {
        Objects.requireNonNull(registered.get(name)).add(name + " " + compensation);
    }

    /** A process that waits must run the compensations that it has by now, whichever release it fails in. */
    void onWaiting(String name) {
        timeline.promised.addAll(Objects.requireNonNull(registered.get(name)));
    }

    void onReplay(String name, long random) {
        registered.put(name, new ArrayList<>());
        requirePair(lasting, "random", name, Long.toString(random));
    }

    void onWaitEnded(String name, String label, String outcome) {
        if (seesTimeline && !abandoned.contains(name))
            requirePair(timeline.waits, "wait", name + " " + label, outcome + " in " + name);
    }

    void onAbandoned(String name) {
        abandoned.add(name);
    }

    void onCancelRequested(String name, Instant time) {
        timeline.cancellations.putIfAbsent(name, time);
    }

    void onCancelled(String name, Instant now) {
        if (!abandoned.contains(name) && now.isBefore(timeline.cancellations.getOrDefault(name, now)))
            report("stale: " + name + " compensates at " + now + ", before its cancellation");
    }

    /** Requires that neither of the two ever has another partner. */
    private void requirePair(Map<String, String> pairs, String topic, String owner, String value) {
        var otherValue = pairs.putIfAbsent(owner, value);
        var otherOwner = pairs.putIfAbsent(value, owner);
        if (otherValue != null && !otherValue.equals(value))
            report(topic + ": " + owner + " has both " + otherValue + " and " + value);
        if (otherOwner != null && !otherOwner.equals(owner))
            report(topic + ": " + otherOwner + " and " + owner + " share " + value);
    }

    /** Requires that an ended process has had exactly the effects that one of the releases prescribes. */
    void onEnded(String name, Status status) {
        if (abandoned.contains(name)) return;
        var function = program.functionOf(name);
        var effects = timeline.effects.stream()
                .filter(effect -> effect.startsWith(name + " "))
                .map(effect -> effect.substring(name.length() + 1))
                .toList();
        var hasFailed = status != Status.COMPLETED;
        var prescribed = effects.stream()
                .filter(effect -> !hasFailed || !effect.startsWith(CLEANUP))
                .toList();
        for (var compensation : timeline.promised)
            if (hasFailed && compensation.startsWith(name + " ") && !timeline.effects.contains(compensation))
                report("skipped: " + compensation);
        if (!fits(function.first(), prescribed, status) && !fits(function.second(), prescribed, status))
            report("effects: " + name + " is " + status + " with " + effects);
        if (seesTimeline
                && status == Status.REJECTED
                && !program.has(Kind::rejects)
                && timeline.cancellations.isEmpty())
            report("rejected: " + name + ", although nothing in its code rejects");
    }

    private boolean fits(List<Statement> code, List<String> effects, Status status) {
        var reached = code.stream()
                .takeWhile(each -> !each.kind().rejects() && each.kind() != Kind.BUG)
                .toList();
        var expected = new ArrayList<String>();
        var undoable = new HashSet<String>();
        for (var statement : reached) {
            if (seesTimeline || !statement.kind().isStep())
                expected.addAll(statement.effects().stream()
                        .sorted(Comparator.comparing(
                                effect -> statement.kind() == Kind.PARALLEL_STEPS && !effects.contains(effect)))
                        .toList());
            if (statement.isUndone()) undoable.addAll(statement.effects());
        }
        if (status != Status.COMPLETED) {
            var done = (int)
                    effects.stream().filter(effect -> !effect.startsWith(UNDO)).count();
            if (done > expected.size()) return false;
            expected.subList(done, expected.size()).clear();
            for (var n = done - 1; n >= 0; n--)
                if (undoable.contains(expected.get(n))) expected.add(UNDO + expected.get(n));
        } else if (reached.size() < code.size()) return false;
        return Set.copyOf(expected).equals(Set.copyOf(effects))
                && (!seesTimeline || orderOf(expected).equals(orderOf(effects)));
    }

    private static List<String> orderOf(List<String> effects) {
        return effects.stream().map(effect -> effect.split("#", -1)[0]).toList();
    }

    void report(String violation) {
        violations.add(violation);
    }

    Set<String> violations() {
        return violations;
    }
}
