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
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code parvi processes} command: lists processes by status and age, and cancels them. */
@Command(
        name = "processes",
        description = "Lists processes, the oldest first, with what they wait for, and cancels them.",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        optionListHeading = "%nOptions:%n",
        footer = {
            "",
            "Examples:",
            "  parvi processes",
            "  parvi processes wire --status rejected",
            "  parvi processes wire/w1",
            "  parvi processes wire/w1 --cancel",
            "  parvi processes wire --held --older-than 2h --cancel"
        })
public final class ProcessesCommand implements Callable<Integer> {
    private static final String ROW = "%-40s  %9s  %s%n";

    @Parameters(
            paramLabel = "TYPE",
            arity = "0..1",
            description = "Only this type, or TYPE/ID for the timeline of one.")
    private String only = "";

    @Option(names = "--status", description = "running (default), completed, rejected or cancelled.")
    private String status = "running";

    @Option(
            names = "--older-than",
            paramLabel = "TIME",
            description = "Only those that started this long ago, such as 2h.")
    private String olderThan = "";

    @Option(names = "--held", description = "Only those that are held.")
    private boolean held;

    @Option(names = "--cancel", description = "Cancel them, which runs their compensations.")
    private boolean cancels;

    @Mixin
    private ManagementClient node = new ManagementClient();

    @Option(names = "--json", description = "Print a JSON object for each.")
    private boolean json;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Override
    public Integer call() throws InvalidProtocolBufferException {
        var isOne = only.contains("/");

        if (cancels && !isOne && (only.isEmpty() || !held && olderThan.isEmpty()))
            throw StartFailure.usage("--cancel needs TYPE/ID, or a type with --held or --older-than.");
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
                    if (!held || process.getHeld()) show(cancels ? cancelled(url, process) : process);
                cursor = page.getNext();
            } while (!cursor.isEmpty());
        }
        spec.commandLine().getOut().flush();
        return StartFailure.Exit.OK.code();
    }

    private int showOne(String url) throws InvalidProtocolBufferException {
        var refusal = cancels ? cancel(url, only) : "";
        if (!refusal.isEmpty()) throw StartFailure.usage(refusal);
        var process = ProcessView.newBuilder();
        ManagementClient.read(node.ask(url, "/process" + ManagementClient.entityPath(only)), process);
        if (!json)
            for (var line : process.getLinesList())
                spec.commandLine()
                        .getOut()
                        .printf(
                                Locale.ROOT,
                                "%-24s  %s%n",
                                TextFormats.instant(line.getTime()),
                                line.getText().replaceAll("\\p{Cntrl}+", " "));
        show(process.build());
        return StartFailure.Exit.OK.code();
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

    private ProcessView cancelled(String url, ProcessView process) {
        var refusal = cancel(url, process.getEntity());
        return process.toBuilder()
                .setDetail(refusal.isEmpty() ? "is being cancelled" : refusal)
                .build();
    }

    /** Returns why the process has rejected it, or an empty string. */
    private String cancel(String url, String process) {
        return ManagementClient.textOf(
                node.post(url, "/cancel" + ManagementClient.entityPath(process), "", "rejected"), "detail");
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
                    process.getDetail().replaceAll("\\p{Cntrl}+", " "));
        out.flush();
    }
}
