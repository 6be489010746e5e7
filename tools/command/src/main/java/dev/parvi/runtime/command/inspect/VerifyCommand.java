package dev.parvi.runtime.command.inspect;

import com.typesafe.config.Config;
import dev.parvi.core.copy.Import;
import dev.parvi.core.copy.Totals;
import dev.parvi.core.inspection.OpenWork;
import dev.parvi.core.inspection.Rehearsal;
import dev.parvi.core.inspection.Verification;
import dev.parvi.core.inspection.Verification.Finding;
import dev.parvi.core.logs.DataKind;
import dev.parvi.core.schema.ConsumerCheck;
import dev.parvi.core.schema.RpcCheck;
import dev.parvi.core.schema.SchemaCheck;
import dev.parvi.core.schema.SchemaCheck.Problem;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore;
import dev.parvi.runtime.code.EntityCatalog;
import dev.parvi.runtime.code.UserCode;
import dev.parvi.runtime.command.options.ProgressLine;
import dev.parvi.runtime.command.options.TemporaryStore;
import dev.parvi.runtime.command.options.TransferCommand;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.StartFailure;
import dev.parvi.runtime.management.Json;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code parvi verify} command: checks all data of a store, or whether new entities can read it. */
@Command(
        name = "verify",
        description =
                "Checks all data of a store: checksums, revisions, outcomes. With --entities, replays the events and the open processes with the"
                        + " code of a new release instead. Changes nothing.",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        optionListHeading = "%nOptions:%n",
        footer = {
            "",
            "Exit code 0: no findings, 6: findings, with a line for each.",
            "",
            "With --entities, it needs the settings of the processes and consumers that it replays.",
            "",
            "Examples:",
            "  parvi verify",
            "  parvi verify --keys --type account --json",
            "  parvi verify --entities new.jar --compare-with /opt/shop/entities",
            "  parvi verify --entities new.jar --export backup.parvi --sample 1000"
        })
public final class VerifyCommand extends TransferCommand {
    @Option(names = "--keys", description = "Also look up each idempotency key, which takes a read for each event.")
    private boolean keys;

    @Option(
            names = "--entities",
            paramLabel = "JAR",
            description = "Replay the events with the entities of this jar or folder of jars. May be repeated.")
    private List<Path> entities = new ArrayList<>();

    @Option(
            names = "--compare-with",
            paramLabel = "JAR",
            description = "The entities in use: also report the first event that leads to another state.")
    private List<Path> inUse = new ArrayList<>();

    @Option(
            names = "--sample",
            paramLabel = "N",
            description =
                    "Replay at most N entities of each type: the longest, the oldest, and others at random. Default: all")
    private int sample;

    @Option(names = "--export", paramLabel = "FILE", description = "Use this export instead of a store.")
    private @Nullable Path export;

    private final TemporaryStore temporary = new TemporaryStore();
    private final List<UserCode> loaded = new ArrayList<>();
    private final AtomicLong findings = new AtomicLong();

    VerifyCommand() {
        super("verifying");
    }

    @Override
    protected Config config() {
        return export == null ? super.config() : temporary.in(super.config());
    }

    @Override
    protected boolean createsStore() {
        return export != null;
    }

    @Override
    protected void onClosed() {
        loaded.forEach(UserCode::close);
        temporary.delete(err());
    }

    @Override
    protected int run(EventStore store, String prefix, ProgressLine progress) {
        if (entities.isEmpty() && (sample != 0 || !inUse.isEmpty()))
            throw StartFailure.usage("--sample and --compare-with need --entities.");
        if (sample < 0) throw StartFailure.usage("--sample must be at least 1, but is " + sample + ".");
        if (export != null) new Import(store, prefix, progress).from(export);
        requireType(store, prefix);
        if (!entities.isEmpty()) return rehearse(store, prefix, progress);
        var totals = new Verification(store, prefix, keys, progress, finding -> print(finding, progress)).run();
        var damaged = findings.get();
        store.skippedEvents(false).forEach((log, revision) -> {
            if (log.startsWith(prefix) && DataKind.isEntity(log))
                print(
                        new Finding(log, revision, "may have been missed by consumers: run parvi store redeliver"),
                        progress);
        });
        return report(totals, findings.get() == damaged ? "damaged record" : "problem", 0, progress);
    }

    private int rehearse(EventStore store, String prefix, ProgressLine progress) {
        var wanted = load(entities, prefix);
        var before = inUse.isEmpty() ? List.<Entity<?, ?>>of() : load(inUse, prefix);
        var check = new SchemaCheck(store, types(wanted), types(before));
        var problems = check.problems();
        problems.forEach(problem -> print(problem, progress));
        for (var entity : wanted)
            UserCode.settingsInReplay(entity)
                    .ifPresent(what -> print(new Problem(entity.type().name(), what, ""), progress));
        compareCommands(store, wanted, before, progress);
        if (prefix.isEmpty())
            for (var type : check.unserved())
                err().println("The store has entities of the type \"" + type + "\", which is not in this release.");
        // All entities of a type that does not fit would be reported, with the same reason.
        var unfit = problems.stream().map(Problem::entityType).collect(Collectors.toSet());
        var fitting = wanted.stream()
                .filter(entity -> !unfit.contains(entity.type().name()))
                .toList();
        var rehearsal = new Rehearsal(store, fitting, before, progress, finding -> print(finding, progress));
        var totals = rehearsal.run(sample);
        var code = loaded.get(0);
        var open = new OpenWork(store, code.entities(), code::created, finding -> print(finding, progress));
        consumers(fitting).forEach(open::replay);
        open.advice().forEach((sentence, concerned) -> {
            err().println("Warning: " + sentence);
            concerned.forEach(entity -> err().println("    " + entity));
        });
        return report(totals, "problem", rehearsal.outdatedSnapshots(), progress);
    }

    private void compareCommands(
            EventStore store, List<Entity<?, ?>> wanted, List<Entity<?, ?>> before, ProgressLine progress) {
        var removed = NodeSettings.removedConsumers(options().config());
        var consumers = ConsumerCheck.ofCode(store, types(wanted), consumers(wanted), consumers(before), removed);
        for (var problem : consumers.problems()) {
            // A position without a type may be that of a Kafka topic, whose settings this command does not have.
            if (problem.entityType().isEmpty()) err().println(problem.what() + ".");
            else print(problem, progress);
        }
        consumers.reusedNames(List.of()).forEach(problem -> print(problem, progress));
        new RpcCheck(store, types(wanted), types(before), consumers.all())
                .problems()
                .forEach(problem -> print(problem, progress));
    }

    /** Returns the consumers of the release to which these entities belong. */
    private List<EventConsumer<?>> consumers(List<Entity<?, ?>> release) {
        var types = types(release);
        return loaded.stream()
                .filter(code -> code.entities().stream().anyMatch(release::contains))
                .flatMap(code -> code.consumers().stream())
                .filter(consumer -> types.contains(consumer.type()))
                .toList();
    }

    private static List<EntityType<?, ?>> types(List<Entity<?, ?>> entities) {
        return entities.stream().<EntityType<?, ?>>map(Entity::type).toList();
    }

    private List<Entity<?, ?>> load(List<Path> jars, String prefix) {
        var code = UserCode.withConsumerNames(options().layers(Map.of()), EntityCatalog.loader(jars));
        loaded.add(code);
        return code.entities().stream()
                .filter(entity -> EntityName.prefixOf(entity.type().name()).startsWith(prefix))
                .toList();
    }

    private int report(Totals totals, String finding, long outdatedSnapshots, ProgressLine progress) {
        var count = findings.get();
        var counts = counts(totals);
        if (!entities.isEmpty()) counts.put("outdatedSnapshots", outdatedSnapshots);
        counts.put("findings", count);
        var verdict = count == 0 ? "no " + finding + "s" : counted(count, finding, finding + "s");
        report(out(), "Verified " + counted(totals) + ": " + verdict + ",", counts, progress);
        return (count == 0 ? StartFailure.Exit.OK : StartFailure.Exit.DAMAGE).code();
    }

    private void print(Problem problem, ProgressLine progress) {
        print(
                problem.what() + (problem.example().isEmpty() ? "" : " (" + problem.example() + ")"),
                json -> {
                    json.writeStringField("type", problem.entityType());
                    json.writeStringField("example", problem.example());
                    json.writeStringField("finding", problem.what());
                },
                progress);
    }

    private void print(Finding finding, ProgressLine progress) {
        print(
                finding.entity() + " at revision " + finding.revision() + " " + finding.what(),
                json -> {
                    json.writeStringField("entity", finding.entity());
                    json.writeNumberField("revision", finding.revision());
                    json.writeStringField("finding", finding.what());
                },
                progress);
    }

    private void print(String line, Json.Fields fields, ProgressLine progress) {
        findings.incrementAndGet();
        progress.end();
        out().println(isJson() ? Json.object(fields) : line);
        out().flush();
    }
}
