package dev.parvi.runtime.ask;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import dev.parvi.protobuf.ProcessView;
import dev.parvi.protobuf.ProcessesView;
import dev.parvi.protobuf.schema.Retention;
import dev.parvi.runtime.config.StartFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code parvi processes} command: lists processes by status and age, and retries or ends them. */
@Command(
        name = "processes",
        description = "Lists processes, the oldest first, with what they wait for, and retries or ends them.",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        optionListHeading = "%nOptions:%n",
        footer = {
            "",
            "Examples:",
            "  parvi processes",
            "  parvi processes wire --status rejected",
            "  parvi processes --status unsettled",
            "  parvi processes wire/w1",
            "  parvi processes wire/w1 --cancel",
            "  parvi processes wire --held --retry",
            "  parvi processes wire --held --older-than 2h --cancel"
        })
public final class ProcessesCommand implements Callable<Integer> {
    private static final String UNPRINTED = "[\\p{Cc}\\p{Cf}]+";
    private static final String ROW = "%-40s  %9s  %s%n";

    @Parameters(
            paramLabel = "TYPE",
            arity = "0..1",
            description = "Only this type, or TYPE/ID for the timeline of one.")
    private String only = "";

    @Option(
            names = "--status",
            description =
                    "running (default), completed, rejected or cancelled; unsettled for all that have unsettled effects.")
    private String status = "running";

    @Option(
            names = "--older-than",
            paramLabel = "TIME",
            description = "Only those that started this long ago, such as 2h.")
    private String olderThan = "";

    @Option(names = "--held", description = "Only those that are held.")
    private boolean held;

    @CommandLine.ArgGroup
    private @Nullable Action action;

    @Mixin
    private ManagementClient node = new ManagementClient();

    @Option(names = "--json", description = "Print a JSON object for each.")
    private boolean json;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Override
    public Integer call() throws InvalidProtocolBufferException {
        var isOne = only.contains("/");

        if (action != null && action.settles && !isOne)
            throw StartFailure.usage("--settle is for effects that you have looked at, so it needs TYPE/ID.");
        if (action != null && !isOne && (only.isEmpty() || !held && olderThan.isEmpty()))
            throw StartFailure.usage("--" + action.name() + " needs TYPE/ID, or a type with --held or --older-than.");
        if (action != null && action.abandons && !isOne)
            throw StartFailure.usage("--abandon leaves something out, so it needs TYPE/ID.");
        var query = "?status=" + ManagementClient.segment(status)
                + (olderThan.isEmpty() ? "" : "&age=" + age().toSeconds());
        var url = node.url();
        if (isOne) return showOne(url);
        if (!json) spec.commandLine().getOut().printf(Locale.ROOT, ROW, "PROCESS", "AGE", "");
        for (var type : only.isEmpty() ? read(url, "/processes").getTypesList() : List.of(only)) {
            var cursor = "";
            do {
                var page = read(
                        url,
                        "/processes/" + ManagementClient.segment(type) + query + "&cursor="
                                + ManagementClient.segment(cursor));
                for (var process : page.getProcessesList())
                    if (!held || process.getHeld()) show(action == null ? process : changed(url, process, action));
                cursor = page.getNext();
            } while (!cursor.isEmpty());
        }
        spec.commandLine().getOut().flush();
        return StartFailure.Exit.OK.code();
    }

    private int showOne(String url) throws InvalidProtocolBufferException {
        var refusal = action == null ? "" : send(url, only, action);
        if (!refusal.isEmpty()) throw StartFailure.usage(refusal);
        var process = ProcessView.newBuilder();
        ManagementClient.read(node.ask(url, "/process" + ManagementClient.entityPath(only)), process);
        if (!json) printMessage("request", process.getRequest());
        if (!json)
            for (var line : process.getLinesList())
                spec.commandLine()
                        .getOut()
                        .printf(
                                Locale.ROOT,
                                "%-24s  %s%n",
                                TextFormats.instant(line.getTime()),
                                (line.getText()
                                                + (line.getFailure().isEmpty()
                                                        ? ""
                                                        : "; last failure: " + line.getFailure()))
                                        .replaceAll(UNPRINTED, " "));
        if (!json) printMessage("result", process.getResult() + process.getRejection());
        show(process.build());
        if (!json && action == null && process.getHeld())
            spec.commandLine().getOut().println(process.getAdvice());
        spec.commandLine().getOut().flush();
        return StartFailure.Exit.OK.code();
    }

    private void printMessage(String label, String message) {
        if (!message.isEmpty()) spec.commandLine().getOut().println(label + ": " + message.replaceAll(UNPRINTED, " "));
    }

    private Duration age() {
        try {
            return Objects.requireNonNull(Retention.parse("--older-than", olderThan));
        } catch (IllegalArgumentException wrong) {
            throw StartFailure.usage(wrong.getMessage() + " such as 90s, 5m, 2h or 7d.");
        }
    }

    private ProcessesView read(String url, String path) {
        var page = ProcessesView.newBuilder();
        ManagementClient.read(node.ask(url, path), page);
        return page.build();
    }

    private ProcessView changed(String url, ProcessView process, Action wanted) {
        var refusal = send(url, process.getEntity(), wanted);
        return process.toBuilder()
                .setDetail(refusal.isEmpty() ? wanted.cancels ? "is being cancelled" : "is tried again" : refusal)
                .build();
    }

    /** Returns why the process has rejected it, or an empty string. */
    private String send(String url, String process, Action wanted) {
        return ManagementClient.textOf(
                node.post(url, "/" + wanted.name() + ManagementClient.entityPath(process), "", "rejected"), "detail");
    }

    private void show(ProcessView process) throws InvalidProtocolBufferException {
        var out = spec.commandLine().getOut();
        if (json)
            out.println(JsonFormat.printer().omittingInsignificantWhitespace().print(process));
        else
            out.printf(
                    Locale.ROOT,
                    ROW,
                    process.getEntity(),
                    process.hasStartedAt() ? TextFormats.age(process.getStartedAt(), Instant.now()) : "",
                    (process.getDetail() + "  " + process.getCustomStatus())
                            .strip()
                            .replaceAll(UNPRINTED, " "));
        out.flush();
    }

    /** What is done with the processes. */
    static final class Action {
        @Option(names = "--cancel", description = "Cancel them, which runs their compensations.")
        private boolean cancels;

        @Option(names = "--retry", description = "Try held ones again now, also a compensation that has failed.")
        private boolean retries;

        @Option(names = "--force", description = "Accept code that differs from their journals.")
        private boolean forces;

        @Option(
                names = "--abandon",
                description =
                        "Give up the call, wait or compensation at which one stands, and run the remaining compensations.")
        private boolean abandons;

        @Option(
                names = "--settle",
                description = "Mark the unsettled effects of one as settled, after you have dealt with them.")
        private boolean settles;

        String name() {
            return cancels ? "cancel" : retries ? "retry" : forces ? "force" : settles ? "settle" : "abandon";
        }
    }
}
