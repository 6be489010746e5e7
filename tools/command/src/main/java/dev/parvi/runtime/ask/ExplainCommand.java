package dev.parvi.runtime.ask;

import dev.parvi.protobuf.Explanation;
import dev.parvi.runtime.config.StartFailure;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code parvi explain} command: diagnoses one entity. */
@Command(
        name = "explain",
        description = "Shows where an entity is, its latest commands, and its problems. Does not load it.",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        parameterListHeading = "%n",
        optionListHeading = "%nOptions:%n",
        footer = {
            "",
            "Any node can answer: it queries the others.",
            "",
            "A timeline goes back 50 causes, and has up to about 200 entries. It lacks the effects of consumers",
            "that the running release no longer has, the events of purged entities, and commands for invalid",
            "ids. The effects of an event leave out scheduled commands that recur or were sent with withKey. To",
            "see what scheduled such a command, show the timeline of an event that it has stored.",
            "",
            "Examples:",
            "  parvi explain account/alice",
            "  parvi explain transfer/t1 --timeline",
            "  parvi explain account/alice --node http://10.0.0.7:9080 --json"
        })
public final class ExplainCommand implements Callable<Integer> {
    @Parameters(paramLabel = "ENTITY", description = "The entity, such as account/alice.")
    private String entity = "";

    @Option(
            names = "--timeline",
            description = "Show the process of its last event instead: causes and effects in all entities.")
    private boolean timeline;

    @Option(names = "--revision", paramLabel = "N", description = "Show the timeline of this event.")
    private @Nullable Long revision;

    @Mixin
    private ManagementClient node = new ManagementClient();

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Override
    public Integer call() {
        if (revision != null && revision < 1)
            throw StartFailure.usage("--revision must be at least 1, but is " + revision + ".");
        var isTimeline = timeline || revision != null;
        var path = (isTimeline ? "/timeline" : "/explain")
                + ManagementClient.entityPath(entity)
                + (revision == null ? "" : "?revision=" + revision);
        var answer = node.ask(node.url(), path);
        var out = spec.commandLine().getOut();
        if (json) out.println(answer);
        else if (isTimeline) TimelineText.print(answer, out);
        else print(answer, out);
        out.flush();
        return StartFailure.Exit.OK.code();
    }

    private void print(String answer, PrintWriter out) {
        var explanation = Explanation.newBuilder();
        ManagementClient.read(answer, explanation);
        new ExplanationText(explanation.build(), Instant.now())
                .withTypeSize(typeSize(explanation.getEntityType()))
                .print(out);
    }

    /** The diagnosis must not depend on it: the store may be the problem. */
    private String typeSize(String type) {
        try {
            return RetentionCommand.size(RetentionCommand.part(node, type, ""));
        } catch (StartFailure unanswered) {
            return "";
        }
    }
}
