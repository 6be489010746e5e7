package dev.parvi.runtime.command.inspect;

import dev.parvi.persistence.pekkojournal.JournalComparison;
import dev.parvi.persistence.pekkojournal.JournalComparison.Verdict;
import dev.parvi.runtime.command.options.ProgressLine;
import dev.parvi.runtime.command.options.StoreOptions;
import dev.parvi.runtime.config.StartFailure;
import dev.parvi.runtime.management.Json;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.function.Function;

/** Runs a comparison with a Pekko journal, and prints it as text or as one JSON object per line. */
final class ComparisonReport {
    /** Many entities have no snapshot, and their lines would hide the differences. */
    private static final int NOT_COMPARED_MAX = 5;

    private final PrintWriter out;
    private final ProgressLine progress;
    private final boolean json;
    private long notCompared;

    ComparisonReport(PrintWriter out, ProgressLine progress, boolean json) {
        this.out = out;
        this.progress = progress;
        this.json = json;
    }

    StartFailure.Exit print(MappedJournal source, Function<JournalComparison, JournalComparison.Result> work) {
        if (source.mapping().entities().isEmpty())
            throw StartFailure.usage("A comparison needs the jars of the entities in --entities, beside the mapping.");
        var result = StoreOptions.orSentence(
                () -> work.apply(new JournalComparison(source.journal(), source.mapping(), this::print)));
        progress.end();
        if (json) {
            out.println(Json.object(fields -> {
                fields.writeStringField("kind", "comparison");
                fields.writeNumberField("agree", result.agree());
                fields.writeNumberField("differ", result.differ());
                fields.writeNumberField("notCompared", result.notCompared());
                fields.writeNumberField("events", result.events());
                fields.writeNumberField("laterEvents", result.laterEvents());
                fields.writeNumberField(
                        "idsLeftOut",
                        result.leftOut().values().stream()
                                .mapToLong(Long::longValue)
                                .sum());
            }));
        } else {
            if (notCompared > NOT_COMPARED_MAX) out.println("--json lists all entities that could not be compared.");
            sum(result.agree(), "entities agree with their latest snapshots");
            sum(result.differ(), "entities differ, or are refused");
            sum(result.notCompared(), "entities could not be compared");
            sum(result.laterEvents(), "events follow the compared snapshots");
            result.leftOut()
                    .forEach((start, count) -> sum(
                            count,
                            start.isEmpty()
                                    ? "other ids are left out"
                                    : "ids that begin with " + start + " are left out"));
        }
        out.flush();
        if (result.differ() > 0) return StartFailure.Exit.DAMAGE;
        return result.notCompared() > 0 || result.agree() == 0 ? StartFailure.Exit.INCOMPLETE : StartFailure.Exit.OK;
    }

    private void sum(long count, String of) {
        out.printf(Locale.ROOT, "%,12d  %s%n", count, of);
    }

    private void print(Verdict verdict, String sentence) {
        progress.end();
        if (json)
            out.println(Json.object(fields -> {
                fields.writeStringField("kind", verdict == Verdict.DIFFERS ? "differs" : "not-compared");
                fields.writeStringField("reason", sentence);
            }));
        else if (verdict == Verdict.DIFFERS || ++notCompared <= NOT_COMPARED_MAX)
            out.println(sentence.replaceAll("\\p{Cntrl}+", " ") + ".");
    }
}
