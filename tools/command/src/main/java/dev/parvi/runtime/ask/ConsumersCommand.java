package dev.parvi.runtime.ask;

import dev.parvi.core.alarms.AlarmWorker;
import dev.parvi.core.removal.Purger;
import dev.parvi.protobuf.ConsumerView;
import dev.parvi.protobuf.ConsumersView;
import dev.parvi.protobuf.HeldView;
import dev.parvi.runtime.config.StartFailure;
import dev.parvi.runtime.consumers.ConsumerAdmin;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code parvi consumers} command: shows the backlog of consumers, and retries or skips failed events. */
@Command(
        name = "consumers",
        description = "Shows the backlog of each consumer, and retries or skips failed events.",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        optionListHeading = "%nOptions:%n",
        footer = {
            "",
            "An event that fails delays the later events of its entity. It is retried for a day with increasingly",
            "long pauses, and then waits for --retry or --skip. --force continues a delivery that differs from an",
            "earlier one, or a purge that waits for a consumer. A consumer that is stopped waits for --reset.",
            "",
            "Examples:",
            "  parvi consumers",
            "  parvi consumers follow-ups --retry auction/a17",
            "  parvi consumers wire-process --force all",
            "  parvi consumers follow-ups --reset end"
        })
public final class ConsumersCommand implements Callable<Integer> {
    private static final String ROW = "%-32s  %-20s  %12s  %6s%n";
    private static final String RISK_OF_FIRST = """
            The consumer continues with the first event.
            Its own code, such as a mail, runs again, also for events that were skipped. Its commands get their
            stored outcomes; those that were never sent take effect now.
            Releases that did not store rejections and replies without events have left no outcome for such
            commands: these are decided again, on today's state, and may take effect now.""";
    private static final String ALARMS_RUN = "The alarms are set from the current states, and the overdue ones run.";
    private static final String HELD = "  %-40s  %9s  %8s  %-12s  %s%n";

    @Parameters(paramLabel = "CONSUMER", arity = "0..1", description = "Only this consumer.")
    private @Nullable String name;

    @ArgGroup
    private @Nullable Change change;

    @Mixin
    private ManagementClient node = new ManagementClient();

    @Option(names = "--json", description = "Print a JSON object.")
    private boolean json;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Override
    public Integer call() {
        if (change != null && name == null)
            throw StartFailure.usage("Specify the consumer, such as parvi consumers follow-ups.");
        if (change != null && change.force != null && change.isForAll() && Purger.isName(String.valueOf(name)))
            throw StartFailure.usage("A forced purge takes events from consumers, so force each entity by its name.");
        var url = node.url();
        var out = spec.commandLine().getOut();
        var answer = node.ask(url, name == null ? "/consumers" : "/consumers/" + ManagementClient.segment(name));
        if (change != null) {
            var held = new LinkedHashMap<String, Long>();
            read(answer)
                    .getConsumersList()
                    .forEach(each -> each.getHeldList().forEach(one -> held.put(one.getEntity(), one.getRevision())));
            var isAfterJournal = read(answer).getConsumersList().stream()
                    .anyMatch(each -> each.getStopped().equals(ConsumerAdmin.AFTER_JOURNAL));
            var isAlarm = read(answer).getConsumersList().stream()
                    .anyMatch(each -> AlarmWorker.isNameOf(each.getName(), each.getEntityType()));
            if (change.isForAll() && held.isEmpty()) out.println(json ? "{}" : "No event is held.");
            for (var entity : change.isForAll() ? held.keySet() : List.of(change.entity())) {
                // The node refuses the revision of an event that is not held.
                var changed = change.send(node, url, String.valueOf(name), entity, held.getOrDefault(entity, 1L));
                out.println(
                        json
                                ? changed
                                : isAlarm && change.reset != null
                                        ? ALARMS_RUN
                                        : change.result(String.valueOf(name), entity, isAfterJournal));
                out.flush();
            }
        } else if (json) out.println(answer);
        else print(read(answer), out);
        out.flush();
        return StartFailure.Exit.OK.code();
    }

    private static ConsumersView read(String answer) {
        var all = ConsumersView.newBuilder();
        ManagementClient.read(answer, all);
        return all.build();
    }

    private static void print(ConsumersView all, PrintWriter out) {
        var now = Instant.now();
        out.printf(Locale.ROOT, ROW, "CONSUMER", "TYPE", "BEHIND", "HELD");
        for (var consumer : all.getConsumersList()) print(consumer, now, out);
    }

    private static void print(ConsumerView consumer, Instant now, PrintWriter out) {
        out.printf(
                Locale.ROOT,
                ROW,
                consumer.getName(),
                consumer.getEntityType(),
                behind(consumer, now),
                TextFormats.count(consumer.getHeldCount()));
        if (consumer.getAbsent()) out.println("  No node runs it. " + ConsumerAdmin.REMEDY_FOR_ABSENT);
        if (!consumer.getStopped().isEmpty())
            out.println("  Stopped: " + consumer.getStopped().replaceAll("\\p{Cntrl}+", " ")
                    + ". Continue with: parvi consumers " + consumer.getName() + " --reset first|end");
        if (!consumer.getStopped().isEmpty() && AlarmWorker.isNameOf(consumer.getName(), consumer.getEntityType()))
            out.println(
                    consumer.hasOverdueAlarms()
                            ? "  " + TextFormats.count(consumer.getOverdueAlarms())
                                    + " alarms were overdue when they were counted. Either reset lets them run."
                            : "  The overdue alarms are being counted.");
        if (consumer.getHeldCount() > 0)
            out.printf(Locale.ROOT, HELD, "ENTITY", "REVISION", "ATTEMPTS", "NEXT", "FAILURE");
        consumer.getHeldList().forEach(held -> print(held, out));
    }

    private static void print(HeldView held, PrintWriter out) {
        out.printf(
                Locale.ROOT,
                HELD,
                held.getEntity(),
                TextFormats.count(held.getRevision()),
                TextFormats.count(held.getAttempts()),
                !held.hasNextAttempt()
                        ? "by --retry"
                        : held.getNextAttempt().getSeconds() == 0 ? "now" : TextFormats.clock(held.getNextAttempt()),
                held.getFailure().replaceAll("\\p{Cntrl}+", " "));
    }

    private static String behind(ConsumerView consumer, Instant now) {
        if (consumer.getAbsent()) return "absent";
        if (!consumer.getStopped().isEmpty()) return "stopped";
        return consumer.hasWaitingSince() ? TextFormats.age(consumer.getWaitingSince(), now) : "0 s";
    }

    /** A change of the consumer's position. */
    static final class Change {
        @Option(
                names = "--retry",
                paramLabel = "ENTITY",
                description = "Retry the failed event of this entity, or of all.")
        private @Nullable String retry;

        @Option(names = "--skip", paramLabel = "ENTITY", description = "Skip the failed event of this entity.")
        private @Nullable String skip;

        @Option(
                names = "--force",
                paramLabel = "ENTITY",
                description =
                        "Send the commands of this entity's event that differ from earlier ones, or purge it now. For a consumer also: all.")
        private @Nullable String force;

        @Option(
                names = "--reset",
                paramLabel = "POSITION",
                description =
                        "first: deliver all events again; commands whose rejection their receiver has not stored may then take effect. end: skip all existing events, or only the imported ones of a Pekko journal.")
        private @Nullable String reset;

        /** Returns the response of the node. */
        private String send(ManagementClient node, String url, String consumer, String entity, long revision) {
            var name = ManagementClient.segment(consumer);
            if (reset != null) return node.postSlow(url, "/consumers/reset/" + name, reset);
            var path = (retry != null ? "retry/" : skip != null ? "skip/" : "force/") + name
                    + ManagementClient.entityPath(entity) + "?revision=" + revision;
            return node.post(url, "/consumers/" + path, "", isForAll() ? "not-held" : "");
        }

        /** Skipping loses effects, so it needs a decision for each entity. */
        private boolean isForAll() {
            return "all".equals(retry) || "all".equals(force);
        }

        private String entity() {
            return retry != null ? retry : skip != null ? skip : String.valueOf(force);
        }

        private String result(String consumer, String entity, boolean isAfterJournal) {
            if (isAfterJournal && "end".equals(reset))
                return "The consumer continues with the first event after the import. Imported events schedule no commands.";
            if (force != null && Purger.isName(consumer))
                return "The data of " + entity + " is purged now. Consumers never receive its remaining events.";
            if (reset == null) return "The consumer continues with " + entity + ".";
            return reset.equals("end")
                    ? "The consumer continues with the next event. Earlier events schedule no commands."
                    : RISK_OF_FIRST;
        }
    }
}
