package dev.parvi.core.inspection;

import dev.parvi.core.logs.Logs;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.entity.OwnEvents;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.protobuf.EventRecord;
import java.util.ArrayList;
import java.util.List;

/** Groups the events of an entity in the old store into commands, and keeps the commands that may be lost. */
final class CommandCollector {
    private final String entity;
    private final long fork;
    private final long keptUntil;
    private final List<List<Logs.Entry>> commands = new ArrayList<>();

    /** The events of a command whose last event has not been read. */
    private final List<Logs.Entry> open = new ArrayList<>();

    private String openWriter = "";

    /** @param keptUntil a time in milliseconds since 1970. The current store has the commands up to the fork that are older */
    CommandCollector(String entity, long fork, long keptUntil) {
        this.entity = entity;
        this.fork = fork;
        this.keptUntil = keptUntil;
    }

    /** Takes the next event. Only the last event of a command has an outcome, and only if the command had a key. */
    void add(StoredEvent stored, EventRecord event) {
        if (!open.isEmpty()
                && !(openWriter.equals(stored.writer())
                        && isOneCommand(lastOf(open).event(), event))) end();
        openWriter = stored.writer();
        open.add(new Logs.Entry(entity, stored.revision(), event));
        if (event.hasOutcome()) end();
    }

    /** Ends the open command. Call it at a damaged event, and after the last event. */
    void end() {
        if (open.isEmpty()) return;
        var last = lastOf(open);
        var isKept = last.revision() <= fork && last.event().getTimeMillis() < keptUntil;
        // The current store repeats checkpoints and expiries by itself.
        if (!isKept && (!OwnEvents.isOwn(last.event()) || last.isTombstone())) commands.add(List.copyOf(open));
        open.clear();
    }

    /** Returns the events of each command that may be lost, in order. */
    List<List<Logs.Entry>> commands() {
        return commands;
    }

    /** Returns whether the events have the same metadata, as all events of a command do. */
    static boolean isOneCommand(EventRecord one, EventRecord next) {
        return one.getTimeMillis() == next.getTimeMillis()
                && one.getMethod().equals(next.getMethod())
                && (one.getPrincipal().equals(next.getPrincipal()) || OutcomeRecords.lacksPrincipal(next))
                && one.getTrace().equals(next.getTrace());
    }

    static Logs.Entry lastOf(List<Logs.Entry> events) {
        return events.get(events.size() - 1);
    }
}
