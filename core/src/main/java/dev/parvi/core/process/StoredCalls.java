package dev.parvi.core.process;

import com.google.protobuf.ByteString;
import com.google.protobuf.Value;
import dev.parvi.core.delivery.Consequence;
import dev.parvi.core.logs.LogPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.entity.Origin;
import dev.parvi.entity.results.ResultValues;
import dev.parvi.entity.util.EntityName;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.ProcessEvents;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.StepResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads what a process has stored about its steps and its callers, for the commands of operators. Not for applications. */
public final class StoredCalls {
    private static final Pattern WITH_INPUT = Pattern.compile("(?s)(.*) for (\\p{XDigit}{32})");

    private StoredCalls() {}

    /** Returns the process event in an entry, or the default instance for an event of Parvi or of another kind of entity. */
    public static ProcessEvent eventIn(Logs.Entry entry) {
        var none = ProcessEvent.getDefaultInstance();
        return entry.has(none) ? entry.payload(none) : none;
    }

    /** Returns the origin of the commands that a process sends in the turn that this event begins. */
    public static Origin originAt(Logs.Entry event) {
        return Origin.ofEvent(
                ProcessWorker.nameOf(EntityName.parse(event.log()).type()), event.shownRevision(), event.log());
    }

    /** Returns the idempotency key of a recorded command. */
    public static String commandKey(Origin origin, ProcessCall call) {
        return call.getChosenKey().isEmpty()
                ? origin.name() + "/" + call.getNumber() + "/" + Calls.receiverOf(call)
                : call.getChosenKey();
    }

    /** Returns the key that the code of a step has got. */
    public static String keyOf(String process, ByteString name, ProcessCall step) {
        return new ProcessKeys(process, ProcessState.newBuilder().setName(name).build()).ofStep(step);
    }

    /** Returns the name under which a turn without a journal records a step. */
    static String nameInDelivery(ProcessCall step) {
        return step.getName() + (step.getDigest().isEmpty() ? "" : " for " + ProcessKeys.hex(step.getDigest()));
    }

    /** Returns the key of the step that a turn without a journal has recorded under this name. */
    public static String keyOf(String process, String nameInDelivery) {
        var parts = WITH_INPUT.matcher(nameInDelivery);
        var step = ProcessCall.newBuilder().setName(nameInDelivery);
        if (parts.matches()) step.setName(parts.group(1)).setDigest(ByteString.fromHex(parts.group(2)));
        return keyOf(process, ByteString.EMPTY, step.build());
    }

    /** Returns the outcome of a recorded step, or nothing if it is open. */
    public static Optional<StepResult> resultOf(ProcessCall step) {
        var result = StepResult.newBuilder().setName(step.getName()).setAttempt(step.getAttempts());
        if (step.hasRejection()) result.setFailure(step.getRejection().getMessage());
        else result.setValue(step.getValue().isEmpty() ? ResultValues.encodeResult(true) : step.getValue());
        return Calls.hasOutcome(step) ? Optional.of(result.build()) : Optional.empty();
    }

    /** Reads up to about this many commands and steps of the turn that an event has begun. */
    public static CompletableFuture<List<Consequence>> consequencesOf(
            Logs logs, Origin origin, Logs.Entry first, int max) {
        var found = new LinkedHashMap<Object, Consequence>();
        return LogPages.scan(logs, first.log(), first.revision() + 1, Long.MAX_VALUE, entry -> {
                    var event = eventIn(entry);
                    Stream.concat(
                                    event.getRecorded().getCallsList().stream(),
                                    event.getRecorded().getVisitsList().stream())
                            .forEach(call -> {
                                if (call.getKind() == ProcessCall.Kind.STEP)
                                    found.put(
                                            call.getPlace(),
                                            new Consequence.Step(
                                                    call.getName(),
                                                    resultOf(call).stream().toList(),
                                                    entry.event().getTimeMillis()));
                                else if (call.getNumber() > 0 && call.getRevision() == first.shownRevision())
                                    found.put(
                                            commandKey(origin, call),
                                            new Consequence.Sent(Calls.receiverOf(call), commandKey(origin, call)));
                            });
                    if (ProcessEvents.endsTurn(event)) found.put(entry, new Consequence.Stored(entry.shownRevision()));
                    return !ProcessEvents.endsTurn(event) && found.size() < max;
                })
                .thenApply(done -> List.copyOf(found.values()));
    }

    /**
     * Unwraps the stored result of an attempt, which a turn without a journal wraps in a {@link ProcessCall}. Returns the value or the final failure
     * of the step's code, or nothing if a further attempt follows.
     */
    public static Optional<StepResult> resultOf(StepResult attempt) {
        if (!attempt.hasValue()) return Optional.empty();
        var call = (ProcessCall) Objects.requireNonNull(
                ResultValues.decode(Calls.parse(Value.getDefaultInstance(), attempt.getValue()), ProcessCall.class));
        if (call.hasValue())
            return Optional.of(attempt.toBuilder().setValue(call.getValue()).build());
        return call.getRejection().getCode().isEmpty()
                ? Optional.empty()
                : Optional.of(attempt.toBuilder()
                        .clearValue()
                        .setFailure(call.getRejection().getMessage())
                        .build());
    }

    /** Returns the request of {@code Run} or of a signal. It is empty for other events. */
    public static ByteString requestIn(ProcessEvent event) {
        if (event.hasStarted()) return ProcessEvents.requestOf(event.getStarted());
        if (event.hasContinued()) return event.getContinued().getCall().getValue();
        return (event.hasSignalled() ? event.getSignalled() : event.getResumed()).getValue();
    }
}
