package dev.parvi.runtime.command.inspect;

import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.Entity;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OwnEvents;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.runtime.code.EntityCatalog;
import dev.parvi.runtime.code.UserCode;
import dev.parvi.runtime.command.options.EntityOptions;
import dev.parvi.runtime.command.options.LogSetup;
import dev.parvi.runtime.command.options.StoreOptions;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.StartFailure;
import dev.parvi.runtime.history.MessageJson;
import dev.parvi.runtime.history.ShownRevisions;
import dev.parvi.runtime.management.Json;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code parvi history} command: prints the events of one entity. */
@Command(
        name = "history",
        description = "Prints the stored events of one entity, or its state at an earlier time.",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        optionListHeading = "%nOptions:%n",
        footer = {
            "",
            "--at replays the stored events with the installed code, and needs no node. It hides private fields",
            "and the contents of google.protobuf.Any. The list of events shows them.",
            "",
            "Examples:",
            "  parvi history account/alice",
            "  parvi history account/alice --from 100 --max 10 --json",
            "  parvi history account/alice --at 2026-11-27T11:00:00Z      its state at that time",
            "  parvi history account/alice --at 12 --since 10             what two events changed"
        })
public final class HistoryCommand implements Callable<Integer> {
    @Parameters(paramLabel = "ENTITY", description = "The entity, such as account/alice.")
    private String entity = "";

    @Option(names = "--from", paramLabel = "R", defaultValue = "1", description = "The first revision. Default: 1")
    private long from = 1;

    @Option(
            names = "--max",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Maximum number of events. Default: 1000")
    private long max = 1_000;

    @Option(
            names = "--at",
            paramLabel = "WHEN",
            description = "Print the state at a revision or a time instead of the events.")
    @Nullable
    private String at;

    @Option(names = "--since", paramLabel = "WHEN", description = "Print the changes since this revision or time.")
    @Nullable
    private String since;

    @Mixin
    private StoreOptions options = new StoreOptions();

    @Mixin
    private EntityOptions entities = new EntityOptions();

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Override
    public Integer call() {
        LogSetup.installForAnswers();
        if (from < 1) throw StartFailure.usage("--from must be at least 1, but is " + from + ".");
        if (max < 1) throw StartFailure.usage("--max must be at least 1, but is " + max + ".");
        var layers = options.layers(entities.keys());
        var config = layers.effective();
        StoreOptions.requireExisting(config);
        var loader = EntityCatalog.loaderOrSamples(NodeSettings.from(config).entityFolders());
        var out = spec.commandLine().getOut();
        try (var code = UserCode.forReading(layers, loader);
                var store = StoreOptions.open(config)) {
            var known = code.entities();
            var head = new ShownRevisions(store).head(entity).join();
            if (head == 0) throw StartFailure.of(StartFailure.Exit.USAGE, "No events of " + entity + " are stored.");
            if (at != null || since != null) {
                new PastState(store, known, entity).print(at, since, json, out);
                return StartFailure.Exit.OK.code();
            }
            print(store, known, out);
            if (!json) out.println(entity + " is at revision " + head + ".");
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof NotServing unavailable)
                throw StartFailure.of(StartFailure.Exit.MACHINE, NodeSettings.sentence(unavailable.getMessage()));
            if (!(failure.getCause() instanceof DamagedRecord damaged)) throw failure;
            throw StartFailure.of(StartFailure.Exit.DAMAGE, NodeSettings.sentence(damaged.getMessage()));
        } finally {
            out.flush();
        }
        return StartFailure.Exit.OK.code();
    }

    private void print(EventStore store, List<Entity<?, ?>> known, PrintWriter out) {
        var lines = new ArrayList<String>();
        var first = new ShownRevisions(store).placeUpTo(entity, from - 1).join() + 1;
        try {
            store.replay(entity, first, Long.MAX_VALUE, max, event -> lines.add(line(event, known)))
                    .join();
        } finally {
            // Prints the events before a damaged record as well.
            lines.forEach(out::println);
        }
    }

    private String line(StoredEvent stored, List<Entity<?, ?>> known) {
        try {
            var event = StoredEvents.require(stored);
            if (event.getType().isEmpty())
                return unknown(stored, stored.record().size() + " bytes of another program");
            return json ? asJson(stored, event, known) : asText(stored, event, known);
        } catch (DamagedRecord unreadable) {
            return unknown(stored, "not readable");
        }
    }

    private String unknown(StoredEvent stored, String what) {
        if (!json) return String.format(Locale.ROOT, "%6d  %s", ShownRevisions.of(stored), what);
        return Json.object(fields -> {
            fields.writeNumberField("revision", ShownRevisions.of(stored));
            fields.writeStringField("unknown", what);
            fields.writeStringField("writer", stored.writer());
        });
    }

    private static String asText(StoredEvent stored, EventRecord event, List<Entity<?, ?>> known) {
        var key = event.getOutcome().getIdempotencyKey();
        return String.format(
                Locale.ROOT,
                "%6d  %s  %-12s  %s%s",
                ShownRevisions.of(stored),
                time(event),
                event.getMethod(),
                payload(event, known),
                key.isEmpty() ? "" : "  key " + key);
    }

    private static String asJson(StoredEvent stored, EventRecord event, List<Entity<?, ?>> known) {
        return Json.object(fields -> {
            fields.writeNumberField("revision", ShownRevisions.of(stored));
            fields.writeStringField("time", time(event).toString());
            fields.writeStringField("method", event.getMethod());
            fields.writeStringField("type", event.getType());
            payload(event, known).writeTo(fields, "event");
            fields.writeStringField("key", event.getOutcome().getIdempotencyKey());
            fields.writeStringField("principal", event.getPrincipal());
            fields.writeStringField("writer", stored.writer());
        });
    }

    private static Instant time(EventRecord event) {
        return Instant.ofEpochMilli(event.getTimeMillis()).truncatedTo(ChronoUnit.MILLIS);
    }

    /** Returns the event as JSON if its entity type is known, otherwise its size. */
    private static MessageJson payload(EventRecord event, List<Entity<?, ?>> known) {
        if (CommandPipeline.isTombstone(event)) return new MessageJson("\"deleted\"", List.of());
        if (OwnEvents.isOwn(event))
            return new MessageJson(OwnEvents.isExpiry(event) ? "\"expired\"" : "\"checkpoint\"", List.of());
        return known.stream()
                .map(entity -> StoredEvents.message(entity.type(), event))
                .filter(Objects::nonNull)
                .findFirst()
                .map(MessageJson::of)
                .orElseGet(() -> new MessageJson(
                        "\"" + event.getType() + ", " + event.getPayload().size() + " bytes\"", List.of()));
    }
}
