package dev.parvi.testkit.ledger;

import static dev.parvi.testkit.errands.Jar.note;

import dev.parvi.process.ProcessContext;
import dev.parvi.testkit.errands.Note;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** What one run believes about its effects. It publishes this as its status, which a failed run has too, and which a restore takes back. */
final class Books {
    private final ProcessContext process;
    private final Map<String, Entry> entries = new LinkedHashMap<>();

    enum Belief {
        /** The function has begun the effect, and has not seen its end. */
        OPEN,
        /** The function has the result. */
        TAKEN,
        /** The function has left the task to the join at its end. */
        JOINED_AT_END,
        /** The step has given up, the provider has confirmed its charge, and the function has called {@code keep}. */
        KEPT,
        /** The same, but the provider has denied the charge. */
        DENIED,
        /** The step has given up, and the function has called {@code undo}. */
        UNDONE,
        /** The step has given up, and the function has called neither. */
        IGNORED,
        /** The function has caught a clear refusal. */
        REFUSED,
        /** {@code cancel()} has returned true. */
        CANCELLED,
        /** The task has lost a {@code first}, or {@code cancel()} has returned false. */
        DROPPED
    }

    record Entry(String item, boolean isChild, boolean hasUndo, Belief belief) {}

    Books(ProcessContext process) {
        this.process = process;
        publish();
    }

    static List<Entry> read(Note status) {
        return status.getText()
                .lines()
                .map(line -> line.split(",", -1))
                .map(parts -> new Entry(
                        parts[0],
                        Boolean.parseBoolean(parts[1]),
                        Boolean.parseBoolean(parts[2]),
                        Belief.valueOf(parts[3])))
                .toList();
    }

    void openCharge(String item, boolean hasUndo) {
        put(new Entry(item, false, hasUndo, Belief.OPEN));
    }

    void openChild(String id, boolean hasUndo) {
        put(new Entry(id, true, hasUndo, Belief.OPEN));
    }

    Entry entry(String item) {
        return Objects.requireNonNull(entries.get(item));
    }

    void set(String item, Belief belief) {
        var entry = entry(item);
        put(new Entry(item, entry.isChild, entry.hasUndo, belief));
    }

    /** Sets a belief that must not replace what the function has found out before. */
    void setIfOpen(String item, Belief belief) {
        if (entry(item).belief == Belief.OPEN) set(item, belief);
    }

    void addUndo(String item) {
        var entry = entry(item);
        put(new Entry(item, entry.isChild, true, entry.belief));
    }

    private void put(Entry entry) {
        entries.put(entry.item, entry);
        publish();
    }

    private void publish() {
        var lines = entries.values().stream()
                .map(entry -> entry.item + "," + entry.isChild + "," + entry.hasUndo + "," + entry.belief);
        process.status(note(lines.collect(Collectors.joining("\n")), 0));
    }
}
