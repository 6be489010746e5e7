package dev.parvi.core.process;

import com.google.protobuf.Timestamp;
import dev.parvi.core.logs.LogPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.Tasks;
import dev.parvi.process.journal.Unsettled;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessIntervention;
import dev.parvi.protobuf.ProcessJoin;
import dev.parvi.protobuf.ProcessLine;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.UnsettledEffect;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * What the current run of a process has done, for operators. The lines follow from the state. Their exact times and the failures of steps come from
 * the events, so they are shown only as long as the events are kept. Not for applications.
 */
public final class ProcessTimeline {
    /** A step that keeps failing adds events without end, so at most this many of the latest events are read. */
    private static final int EVENTS_MAX = 10_000;

    private static final int FAILURES_MAX = 100;

    private final ProcessState state;
    private final Map<Identity, Course> courses = new HashMap<>();
    private final List<ProcessCall> signals = new ArrayList<>();

    private ProcessCall lastTaken = ProcessCall.getDefaultInstance();

    /**
     * Identifies a call in the events. The place is not enough: a wait for steps may leave no call in the journal, and the next call then has the
     * same place.
     */
    private record Identity(int place, ProcessCall.Kind kind, String name) {
        Identity(int place, ProcessCall call) {
            this(place, call.getKind(), call.getName());
        }
    }

    /** What the events show of one call. */
    private static final class Course {
        final ProcessLine.Builder line = ProcessLine.newBuilder();
        int attempts;

        /** False if an earlier attempt is in events that are erased, or were not read. */
        boolean hasFirstRecord = true;

        void add(ProcessCall call, boolean hasEnded, Timestamp time) {
            if (!line.hasBegunAt()) {
                line.setBegunAt(time);
                hasFirstRecord = call.getAttempts() == 0;
            }
            if (!hasEnded) line.clearEndedAt();
            else if (!line.hasEndedAt()) line.setEndedAt(time);
            var hasGivenUp = call.getKind() == ProcessCall.Kind.STEP && call.hasRejection();
            var failure = hasGivenUp && call.getFailure().isEmpty()
                    ? call.getRejection().getMessage()
                    : call.getFailure();
            // Several events can contain the same failed attempt, so a failure is added only if the number of attempts
            // has changed.
            if (!failure.isEmpty() && !call.hasValue() && call.getAttempts() != attempts) {
                line.setFailure(failure).addFailedAt(time);
                if (line.getFailedAtCount() > FAILURES_MAX) line.removeFailedAt(0);
            }
            attempts = call.getAttempts();
        }
    }

    private ProcessTimeline(ProcessState state) {
        this.state = state;
    }

    /** Reads the latest events of a process that has this state. */
    public static CompletableFuture<ProcessTimeline> read(Logs logs, String process, ProcessState state) {
        return read(logs, process, state, EVENTS_MAX);
    }

    static CompletableFuture<ProcessTimeline> read(Logs logs, String process, ProcessState state, int eventsMax) {
        var timeline = new ProcessTimeline(state);
        return logs.head(process)
                .thenCompose(head -> LogPages.scan(logs, process, Math.max(1, head - eventsMax), head, entry -> {
                    timeline.add(
                            StoredCalls.eventIn(entry), timestamp(entry.event().getTimeMillis()));
                    return true;
                }))
                .thenApply(done -> timeline);
    }

    private void add(ProcessEvent event, Timestamp time) {
        if (event.getContinued().hasRun()) courses.clear();
        if (event.getSignalled().getKind() == ProcessCall.Kind.SIGNAL) signals.add(event.getSignalled());
        var taken = event.getContinued().getCall();
        if (RunEffects.isSignal(taken)) {
            signals.stream()
                    .filter(kept -> kept.getName().equals(Calls.signalOf(taken)))
                    .findFirst()
                    .ifPresent(signals::remove);
            lastTaken = taken;
        }
        var calls = new ArrayList<>(event.getRecorded().getCallsList());
        calls.addAll(event.getEnded().getCallsList());
        if (event.hasAttempted()) calls.add(event.getAttempted());
        for (var call : calls) courseOf(call).add(call, !Calls.isOpen(call), time);
        var begun = event.getWaiting().getCall();
        if (event.hasWaiting()) courseOf(begun).add(begun, false, time);
        var ended = event.getContinued().getCall();
        if (ended.getJoin().getMode() == ProcessJoin.Mode.STOP || ended.getCancelled())
            courses.forEach((call, course) -> {
                if (ended.getJoin().getMembersList().contains(call.place) && !course.line.hasEndedAt())
                    course.line.setEndedAt(time);
            });
        if (event.getContinued().hasCall()) courseOf(ended).add(ended, true, time);
    }

    private Course courseOf(ProcessCall call) {
        return courses.computeIfAbsent(new Identity(call.getPlace(), call), first -> new Course());
    }

    /**
     * Returns the signal that an unsettled effect refers to, including its request. Returns nothing if the event of the signal is gone. Each signal
     * is returned only once.
     */
    public Optional<ProcessCall> takeSignalOf(UnsettledEffect effect) {
        var signal = Stream.concat(signals.stream(), Stream.of(lastTaken))
                .filter(each -> {
                    var own = Unsettled.ofSignal(each);
                    return own.getWhat().equals(effect.getWhat())
                            && own.getReceivedAt().equals(effect.getReceivedAt());
                })
                .findFirst();
        signal.ifPresent(signals::remove);
        return signal;
    }

    /**
     * Returns a line for the current wait of the process. Returns nothing if the process does not wait, or only waits for steps, which have their own
     * lines.
     */
    public Optional<ProcessLine> currentWait() {
        var call = state.getWait().getCall();
        if (!state.hasWait() || call.getKind() == ProcessCall.Kind.STEP || CallJournal.isJoin(call))
            return Optional.empty();
        var line = courseOf(call).line.clone().clearEndedAt().setText("waits for " + Calls.describe(call));
        var lines = lines();
        return Optional.of(line.setTime(
                        line.hasBegunAt()
                                ? line.getBegunAt()
                                : lines.get(lines.size() - 1).getTime())
                .build());
    }

    public List<ProcessLine> lines() {
        var lines = new ArrayList<>(List.of(line(state.getStartedAt(), "the start")));
        if (state.getRuns() > 0)
            lines.add(line(state.getRunStartedAt(), "run " + (state.getRuns() + 1) + ", with a new request"));
        for (var place = 0; place <= state.getCallsCount(); place++) {
            for (var each : state.getInterventionsList())
                if (each.getPlace() == place && each.getKind() != ProcessIntervention.Kind.KIND_UNSPECIFIED)
                    lines.add(line(timestamp(each.getTimeMillis()), describe(each)));
            if (place < state.getCallsCount() && isShown(state.getCalls(place))) lines.add(lineOf(place));
        }
        for (var effect : state.getSettledList())
            lines.add(line(state.getSettledAt(), "marked as settled: " + Unsettled.describe(effect)));
        for (var effect : state.getUnsettledList())
            lines.add(line(effect.getTime(), "unsettled: " + Unsettled.describe(effect)));
        // If its events are gone, a call has the start time of its turn. An operator may have continued that turn much
        // later, so a line could seem older than the line above it. It then gets the time of that line.
        for (var n = 1; n < lines.size(); n++)
            if (Calls.instant(lines.get(n).getTime())
                    .isBefore(Calls.instant(lines.get(n - 1).getTime())))
                lines.set(
                        n,
                        lines.get(n).toBuilder()
                                .setTime(lines.get(n - 1).getTime())
                                .build());
        return lines;
    }

    private static boolean isShown(ProcessCall call) {
        return !RunEffects.isOwnMarker(call)
                && (!call.hasJoin() || call.getJoin().getMode() == ProcessJoin.Mode.FIRST);
    }

    ProcessLine lineOf(int place) {
        var call = state.getCalls(place);
        var course = courses.get(new Identity(place, call));
        var line = course == null ? ProcessLine.newBuilder() : course.line.clone();
        if (course != null && !course.hasFirstRecord) line.clearBegunAt();
        var isWait = Calls.isTimed(call) || call.getKind() == ProcessCall.Kind.PROCESS;
        line.setTime(line.hasBegunAt() && !isWait ? line.getBegunAt() : timestamp(call.getTimeMillis()));
        var winner = call.getJoin().hasWinner()
                ? ": first was " + Calls.describe(state.getCalls(call.getJoin().getWinner()))
                : "";
        return line.setText(describe(call) + winner).build();
    }

    private static ProcessLine line(Timestamp time, String text) {
        return ProcessLine.newBuilder().setTime(time).setText(text).build();
    }

    private static Timestamp timestamp(long millis) {
        return Calls.timestamp(Instant.ofEpochMilli(millis));
    }

    private static String describe(ProcessIntervention intervention) {
        return switch (intervention.getKind()) {
            case RETRIED -> "tried again: " + intervention.getSubject();
            case ABANDONED -> "abandoned: " + intervention.getSubject();
            default -> "forced: code that differs from the journal";
        };
    }

    private static String describe(ProcessCall call) {
        return (Calls.isCancellable(call) ? "" : "to compensate, ")
                + Calls.describe(call)
                + outcomeOf(call)
                + (call.getAttempts() > 1 ? ", after " + call.getAttempts() + " attempts" : "");
    }

    private static String outcomeOf(ProcessCall call) {
        if (!call.getSignal().isEmpty()) return ": " + call.getSignal();
        if (call.getCancelled()) return ": cancelled";
        if (call.getJoin().hasWinner()) return "";
        if (Calls.isOpen(call))
            return ": "
                    + (Tasks.isPendingStep(call)
                            ? Tasks.describeOpen(call)
                            : "no result yet" + Tasks.describeProgress(call));
        if (!call.hasRejection())
            return call.hasValue() || call.getKind() == ProcessCall.Kind.SLEEP ? "" : ": none in time";
        return call.getKind() == ProcessCall.Kind.STEP && !call.getRejects()
                ? ": failed"
                : ": rejected with " + call.getRejection().getCode();
    }
}
