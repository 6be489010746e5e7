package dev.parvi.runtime.command;

import com.typesafe.config.Config;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.UnusableStore;
import dev.parvi.persistence.transfer.Totals;
import dev.parvi.persistence.transfer.TransferFailure;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.StartFailure;
import dev.parvi.runtime.management.Json;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The common part of commands that process a whole store. */
abstract class TransferCommand implements Callable<Integer> {
    private static final int PAGE = 1_000;

    @Mixin
    private StoreOptions options = new StoreOptions();

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description = "Only entities of this type, such as account. Default: all")
    private @Nullable String type;

    @Option(names = "--json", description = "Print the result as one JSON object.")
    private boolean json;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    private final String participle;

    /**
     * @param participle the operation, such as {@code exporting}, for the progress line
     */
    TransferCommand(String participle) {
        this.participle = participle;
    }

    /** Processes the store and returns the exit code. */
    abstract int run(EventStore store, String prefix, ProgressLine progress);

    /** Returns whether the command may create the store. */
    boolean createsStore() {
        return false;
    }

    /** Refuses a type without entities, because a misspelt one would look like success. */
    final void requireType(EventStore store, String prefix) {
        if (prefix.isEmpty()) return;
        var cursor = "";
        do {
            var page = store.entities(prefix, cursor, PAGE).join();
            if (!page.entities().isEmpty()) return;
            cursor = page.next();
        } while (!cursor.isEmpty());
        throw StartFailure.usage("There are no entities of the type \"" + type + "\": check --type.");
    }

    /** Called after the store has been closed. */
    void onClosed() {}

    @Override
    public final Integer call() {
        LogSetup.installForAnswers();
        var config = config();
        if (!createsStore()) StoreOptions.requireExisting(config);
        var progress = new ProgressLine(spec.commandLine().getErr(), participle, LogSetup.isTerminal());
        try (var store = StoreOptions.open(config)) {
            return run(store, type == null ? "" : EntityName.prefixOf(type), progress);
        } catch (TransferFailure failure) {
            progress.end();
            throw StartFailure.of(StartFailure.Exit.MACHINE, NodeSettings.sentence(failure.sentence()));
        } catch (UnusableStore failure) {
            progress.end();
            throw StartFailure.of(StartFailure.Exit.MACHINE, NodeSettings.sentence(failure.getMessage()));
        } catch (DamagedRecord damaged) {
            progress.end();
            throw StartFailure.of(StartFailure.Exit.DAMAGE, NodeSettings.sentence(damaged.getMessage()));
        } finally {
            onClosed();
        }
    }

    /** Returns the settings from all options. */
    Config config() {
        return options.config();
    }

    final StoreOptions options() {
        return options;
    }

    final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    final PrintWriter err() {
        return spec.commandLine().getErr();
    }

    final boolean isJson() {
        return json;
    }

    /** Returns the totals by name. */
    static Map<String, Long> counts(Totals totals) {
        var counts = new LinkedHashMap<String, Long>();
        counts.put("entities", totals.entities());
        counts.put("events", totals.events());
        counts.put("snapshots", totals.snapshots());
        return counts;
    }

    /**
     * Prints the result in one line, or as a JSON object with all totals.
     *
     * @param sentence the start of the line, which is followed by the elapsed time
     */
    final void report(PrintWriter out, String sentence, Map<String, Long> counts, ProgressLine progress) {
        progress.end();
        var seconds = Math.max(1, progress.elapsed().toMillis()) / 1e3;
        if (json) {
            out.println(Json.object(fields -> {
                for (var count : counts.entrySet()) fields.writeNumberField(count.getKey(), count.getValue());
                fields.writeNumberField("seconds", seconds);
            }));
        } else {
            var rate = counts.getOrDefault("events", 0L) / seconds;
            out.println(sentence + String.format(Locale.ROOT, " in %.1f s, %,.0f events per second.", seconds, rate));
        }
        out.flush();
    }

    /** Formats the totals, such as {@code 1 entity, 2 events and 0 snapshots}. */
    static String counted(Totals totals) {
        return counted(totals.entities(), "entity", "entities") + ", " + counted(totals.events(), "event", "events")
                + " and " + counted(totals.snapshots(), "snapshot", "snapshots");
    }

    static String counted(long count, String one, String many) {
        return String.format(Locale.ROOT, "%,d %s", count, count == 1 ? one : many);
    }
}
