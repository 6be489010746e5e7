package dev.parvi.runtime.command.copy;

import com.google.protobuf.Value;
import dev.parvi.core.inspection.KeyChanges.Change;
import dev.parvi.core.inspection.LostAction;
import dev.parvi.core.inspection.LostCommands.Missing;
import dev.parvi.core.inspection.LostCommands.Status;
import dev.parvi.core.inspection.LostSteps.Step;
import dev.parvi.core.inspection.OtherEnd;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.Origin;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.runtime.ask.ManagementClient;
import dev.parvi.runtime.command.options.ProgressLine;
import dev.parvi.runtime.command.options.TransferCommand;
import dev.parvi.runtime.history.MessageJson;
import dev.parvi.runtime.history.StateView;
import dev.parvi.runtime.management.Json;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints the lines of {@code parvi lost}, and counts the commands from outside. Thread-safe. */
final class LostReport {
    private static final String ROW = "%-8s  %-24s  %-9s  %-24s  %8s  %-12s  %-12s  %-12s  %s  %s";
    private static final String INDENT = "    ";
    private static final int INDENTS_MAX = 8;

    /** Characters that a terminal would interpret or hide. */
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    /** JSON stays exact in every encoding of the output. */
    private static final Pattern NOT_ASCII = Pattern.compile("[^ -~]");

    private final PrintWriter out;
    private final boolean isJson;
    private final List<Entity<?, ?>> known;
    private final ProgressLine progress;
    private final Map<Status, Long> counts = new EnumMap<>(Status.class);
    private final Map<Change, Long> keyChanges = new EnumMap<>(Change.class);
    private long lostSteps;
    private long otherEnds;
    private long otherRequests;
    private boolean hasPrinted;

    LostReport(PrintWriter out, boolean isJson, List<Entity<?, ?>> known, ProgressLine progress) {
        this.out = out;
        this.isJson = isJson;
        this.known = known;
        this.progress = progress;
    }

    /** @param depth 0 for a command from outside, and one more for each consequence */
    void print(Missing command, int depth) {
        if (command.isFromOutside()) count(command.status());
        if (command.hasOtherRequest()) countOtherRequest();
        var mark = command.hasOtherRequest() ? "; its repetition has ANOTHER REQUEST" : "";
        var type = typeOf(command);
        var repetition = command.isFromOutside() ? Repetition.of(command, type) : null;
        var reply = type == null ? null : reply(command, type);
        if (isJson) print(asJson(command, depth, repetition, reply));
        else if (repetition == null)
            print(beneath(
                    depth,
                    command.status(),
                    command.last().getMethod() + " for " + command.entity() + " from "
                            + command.origin().event().orElseThrow().consumer() + mark));
        else {
            print(asText(command, repetition, reply) + mark);
            if (command.status() != Status.REPEATED && !repetition.advice().isEmpty())
                print(INDENT + repetition.advice());
        }
    }

    void print(Step step, int depth) {
        var result = step.result();
        var value = result == null || !result.hasValue()
                ? null
                : StoredEvents.parsed(Value.getDefaultInstance(), result.getValue());
        var failure = result != null && result.hasFailure() ? result.getFailure() : null;
        count(step);
        if (isJson)
            print(Json.object(fields -> {
                fields.writeStringField("status", nameOf(step.status()));
                fields.writeStringField("entity", step.cause().entity());
                fields.writeNumberField("revision", step.cause().revision());
                fields.writeStringField("step", step.name());
                fields.writeStringField("consumer", step.cause().consumer());
                fields.writeStringField("key", step.key());
                fields.writeBooleanField("otherKey", step.keyChange() == Change.CERTAIN);
                if (step.keyChange().isPossible()) fields.writeBooleanField("maybeOtherKey", true);
                if (step.keyChange() != Change.NONE)
                    fields.writeStringField(
                            "keyAdvice", KeyMark.of(step.keyChange()).advice());
                fields.writeNumberField("depth", depth);
                if (value != null) MessageJson.of(value).writeTo(fields, "result");
                if (failure != null) fields.writeStringField("failure", failure);
            }));
        else {
            var end = value != null
                    ? "returned " + MessageJson.of(value)
                    : failure != null ? "failed: " + failure : "was begun";
            print(beneath(
                    depth,
                    step.status(),
                    "step " + step.name() + " with the key " + orDash(step.key()) + " " + end
                            + switch (step.keyChange()) {
                                case NONE -> "";
                                case CERTAIN -> "; its repetition has ANOTHER KEY";
                                default ->
                                    "; its repetition MAY HAVE another key ("
                                            + KeyMark.of(step.keyChange()).reason() + ")";
                            }));
        }
    }

    synchronized void print(OtherEnd end, int depth) {
        otherEnds++;
        if (isJson)
            print(Json.object(fields -> {
                fields.writeStringField("status", "differs");
                fields.writeStringField("entity", end.entity());
                fields.writeStringField("before", end.before().name());
                fields.writeStringField("now", end.now().name());
                fields.writeNumberField("depth", depth);
            }));
        else
            print(INDENT.repeat(Math.min(depth, INDENTS_MAX)) + "differs: " + end.entity() + " was " + end.before()
                    + ", and is now " + end.now() + (end.before() == end.now() ? " with another result" : ""));
    }

    void print(LostAction action) {
        count(action.status());
        var entity = action.entity();
        var name = action.kind().name().toLowerCase(Locale.ROOT);
        var time = Instant.ofEpochMilli(action.millis());
        var advice = switch (action.kind()) {
            case SKIP ->
                "The consumer will handle the event that was skipped. If you have made up for it by hand, run parvi consumers "
                        + action.consumer() + " --skip " + entity
                        + " before you end the pause. If the event is not held yet, undo its second effect afterwards.";
            case ABANDON ->
                "The process will continue with what was given up. Run parvi processes " + entity
                        + " --abandon before you end the pause.";
            case SETTLE ->
                "Its effects were dealt with, so do not undo them again. Run parvi processes " + entity
                        + " --settle when they are reported.";
        };
        if (isJson)
            print(Json.object(fields -> {
                fields.writeStringField("status", nameOf(action.status()));
                fields.writeStringField("entity", entity);
                fields.writeStringField("time", time.toString());
                fields.writeStringField("sender", "operator");
                fields.writeStringField("action", name);
                fields.writeStringField("advice", advice);
            }));
        else {
            print(row(nameOf(action.status()), time, "operator", entity, "-", "--" + name, "-", "-", "-", "-"));
            if (action.status() == Status.LOST) print(INDENT + advice);
        }
    }

    /** Introduces what has followed from an event that is not listed. */
    void printCause(Origin.Event cause, boolean isKept) {
        if (!isJson)
            print("After revision " + cause.revision() + " of " + cause.entity()
                    + (isKept
                            ? ", which this store has; its consumers continue by themselves:"
                            : ", which is not listed:"));
    }

    private static String beneath(int depth, Status status, String what) {
        return INDENT.repeat(Math.min(depth, INDENTS_MAX)) + nameOf(status) + ": " + what;
    }

    void printUnreadable(String entity, long first, long last, String why) {
        count(Status.UNKNOWN);
        var status = nameOf(Status.UNKNOWN);
        var events = first == last ? "event " + first + " is " : "events " + first + " to " + last + " are ";
        print(
                isJson
                        ? Json.object(fields -> {
                            fields.writeStringField("status", status);
                            fields.writeStringField("entity", entity);
                            fields.writeNumberField("firstEvent", first);
                            fields.writeNumberField("lastEvent", last);
                            fields.writeStringField("reason", why);
                        })
                        : row(status, "-", "-", entity, "-", "-", "-", "-", "-", events + why));
    }

    /** Returns whether the new store has all commands from outside, at least as repetitions. */
    synchronized boolean isAllKept() {
        return countOf(Status.LOST) + countOf(Status.UNKNOWN) == 0;
    }

    /** Returns the last line. */
    synchronized String sentence(long entities) {
        return String.format(
                Locale.ROOT,
                "Compared %s: %s lost, %,d repeated, %,d unknown.",
                TransferCommand.counted(entities, "entity", "entities"),
                TransferCommand.counted(countOf(Status.LOST), "command", "commands"),
                countOf(Status.REPEATED),
                countOf(Status.UNKNOWN));
    }

    /** Returns what other systems may have done that the exit code does not show. */
    synchronized List<String> warnings() {
        var warnings = new ArrayList<String>();
        keyChanges.forEach((change, count) -> warnings.add((change == Change.CERTAIN
                        ? "Steps whose repetition has another key, so that other systems may act twice: "
                        : "Steps whose repetition may have another key ("
                                + KeyMark.of(change).reason() + "): ")
                + count + ". " + KeyMark.of(change).advice()));
        if (lostSteps > 0)
            warnings.add("Steps that have not run again with their keys: " + lostSteps
                    + ". If they are still listed when the consumers have caught up, undo them in the other system.");
        if (otherRequests > 0)
            warnings.add("Commands that were repeated with another request: " + otherRequests
                    + ". Compare their entities with what other systems have got the first time.");
        if (otherEnds > 0)
            warnings.add("Processes that have now ended differently: " + otherEnds
                    + ". Their callers know the first end: see parvi processes ENTITY for what each has done since.");
        return warnings;
    }

    private synchronized void count(Step step) {
        if (step.keyChange() != Change.NONE) keyChanges.merge(step.keyChange(), 1L, Long::sum);
        if (step.status() != Status.REPEATED) lostSteps++;
    }

    private synchronized void count(Status status) {
        counts.merge(status, 1L, Long::sum);
    }

    private synchronized void countOtherRequest() {
        otherRequests++;
    }

    private long countOf(Status status) {
        return counts.getOrDefault(status, 0L);
    }

    private synchronized void print(String line) {
        progress.end();
        if (!hasPrinted && !isJson)
            out.println(row(
                    "STATUS",
                    "TIME",
                    "SENDER",
                    "ENTITY",
                    "REVISION",
                    "METHOD",
                    "PRINCIPAL",
                    "KEY",
                    "REQUEST",
                    "REPLY"));
        hasPrinted = true;
        out.println((isJson ? NOT_ASCII : INVISIBLE).matcher(line).replaceAll(found -> escaped(found.group())));
        out.flush();
    }

    /** Returns a line with text of users that cannot control a terminal. */
    static String visible(String line) {
        return INVISIBLE.matcher(line).replaceAll(found -> escaped(found.group()));
    }

    /** Returns a replacement for a matcher, in which a backslash is doubled. */
    private static String escaped(String text) {
        return text.chars()
                .mapToObj(unit -> String.format(Locale.ROOT, "\\\\u%04x", unit))
                .collect(Collectors.joining());
    }

    private String asText(Missing command, Repetition repetition, @Nullable MessageJson reply) {
        var event = command.last();
        return row(
                nameOf(command.status()),
                Instant.ofEpochMilli(event.getTimeMillis()),
                senderOf(command.origin()),
                command.entity(),
                command.revision(),
                orDash(event.getMethod()),
                orDash(principalOf(event)),
                orDash(event.getOutcome().getIdempotencyKey()),
                repetition.request() == null ? "-" : repetition.request(),
                reply == null ? "-" : reply);
    }

    private static String principalOf(EventRecord event) {
        return OutcomeRecords.lacksPrincipal(event) ? "(erased)" : event.getPrincipal();
    }

    private String asJson(Missing command, int depth, @Nullable Repetition repetition, @Nullable MessageJson reply) {
        var event = command.last();
        var origin = command.origin();
        return Json.object(fields -> {
            fields.writeStringField("status", nameOf(command.status()));
            fields.writeStringField("entity", command.entity());
            fields.writeNumberField("revision", command.revision());
            fields.writeNumberField("events", command.events().size());
            fields.writeStringField(
                    "time", Instant.ofEpochMilli(event.getTimeMillis()).toString());
            fields.writeStringField("method", event.getMethod());
            fields.writeStringField("key", event.getOutcome().getIdempotencyKey());
            fields.writeStringField("principal", principalOf(event));
            fields.writeStringField("sender", senderOf(origin));
            if (origin.hasFinalOutcomes()) fields.writeStringField("origin", origin.name());
            if (reply != null) reply.writeTo(fields, "reply");
            fields.writeNumberField("depth", depth);
            if (command.hasOtherRequest()) fields.writeBooleanField("otherRequest", true);
            if (repetition == null) return;
            var request = repetition.request();
            if (request != null) request.writeTo(fields, "request");
            if (repetition.path().isEmpty()) fields.writeStringField("advice", repetition.advice());
            else {
                fields.writeStringField("path", repetition.path());
                fields.writeStringField(
                        "id",
                        ManagementClient.segment(
                                EntityName.parse(command.entity()).id()));
            }
        });
    }

    private @Nullable EntityType<?, ?> typeOf(Missing command) {
        var name = EntityName.parse(command.entity()).type();
        for (var entity : known) if (entity.type().name().equals(name)) return entity.type();
        return null;
    }

    /** Returns null if no reply is stored, or if the loaded code cannot read it. */
    private static @Nullable MessageJson reply(Missing command, EntityType<?, ?> type) {
        var event = command.last();
        var method = type.method(event.getMethod());
        if (method == null || !event.hasOutcome() || type.isRun(method)) return null;
        var reply = StoredEvents.parsed(method.reply(), event.getOutcome().getReply());
        return reply == null ? null : MessageJson.of(StateView.shown(reply));
    }

    /** The commands of a timer are those of the consumer that has set it. */
    private static String senderOf(Origin origin) {
        return switch (origin.sender()) {
            case CLIENT -> "client";
            case CONSUMER -> "consumer";
            case CONNECTOR, WEBHOOK -> "connector";
            case UNKNOWN -> "unknown";
        };
    }

    private static String nameOf(Status status) {
        return status.name().toLowerCase(Locale.ROOT);
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }

    private static String row(Object... cells) {
        return String.format(Locale.ROOT, ROW, cells);
    }
}
