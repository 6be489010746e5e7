package dev.parvi.runtime.ask;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import dev.parvi.protobuf.RetentionView;
import dev.parvi.protobuf.TypeStorage;
import dev.parvi.runtime.config.StartFailure;
import java.io.PrintWriter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code parvi retention} command: shows the size of each type, and what delays the removal of old data. */
@Command(
        name = "retention",
        description = "Shows the size of each type, and what delays the removal of its old data.",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        optionListHeading = "%nOptions:%n",
        footer = {
            "",
            "It lists all entities to count them. The bytes of the records are estimated from a sample.",
            "",
            "Examples:",
            "  parvi retention",
            "  parvi retention position",
            "  parvi retention --release backup:/backups/old"
        })
public final class RetentionCommand implements Callable<Integer> {
    @Parameters(paramLabel = "TYPE", arity = "0..1", description = "Only this type.")
    private @Nullable String only;

    @Option(
            names = "--release",
            paramLabel = "COPY",
            description = "Stop keeping events for a backup or standby that no longer runs.")
    private @Nullable String released;

    @Mixin
    private ManagementClient node = new ManagementClient();

    @Option(names = "--json", description = "Print a JSON object.")
    private boolean json;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Override
    public Integer call() throws InvalidProtocolBufferException {
        var out = spec.commandLine().getOut();
        if (released != null) {
            var answer = node.post(node.url(), "/retention/release", released);
            out.println(json ? answer : "Old events no longer wait for " + released + ".");
        } else if (json)
            out.println(JsonFormat.printer()
                    .alwaysPrintFieldsWithNoPresence()
                    .omittingInsignificantWhitespace()
                    .print(read()));
        else print(read(), out);
        out.flush();
        return StartFailure.Exit.OK.code();
    }

    private RetentionView read() {
        var view = RetentionView.newBuilder();
        ManagementClient.read(node.ask(node.url(), "/retention"), view);
        var types = only != null
                ? List.of(only)
                : view.getTypesList().stream().map(TypeStorage::getType).toList();
        view.clearTypes();
        for (var type : types) view.addTypes(whole(type));
        return view.build();
    }

    private TypeStorage whole(String type) {
        var sum = part(node, type, "");
        while (!sum.getNext().isEmpty()) {
            spec.commandLine().getErr().println("Counting " + type + ": " + size(sum));
            spec.commandLine().getErr().flush();
            var next = part(node, type, sum.getNext());
            sum = next.toBuilder()
                    .setEntities(sum.getEntities() + next.getEntities())
                    .setEvents(sum.getEvents() + next.getEvents())
                    .setBytes(sum.getBytes() + next.getBytes())
                    .setDigests(sum.getDigests() + next.getDigests())
                    .setDigestBytes(sum.getDigestBytes() + next.getDigestBytes())
                    .build();
        }
        return sum;
    }

    static TypeStorage part(ManagementClient node, String type, String cursor) {
        var part = TypeStorage.newBuilder();
        var path = "/retention/" + ManagementClient.segment(type) + "?cursor="
                + URLEncoder.encode(cursor, StandardCharsets.UTF_8);
        ManagementClient.read(node.ask(node.url(), path), part);
        return part.build();
    }

    static String size(TypeStorage type) {
        return (type.getNext().isEmpty() ? "" : "at least ") + TextFormats.count(type.getEntities()) + " ids, "
                + TextFormats.count(type.getEvents()) + " events, about " + TextFormats.count(type.getBytes())
                + " bytes";
    }

    private static void print(RetentionView view, PrintWriter out) {
        var now = Instant.now();
        for (var type : view.getTypesList()) {
            out.println(type.getType() + ": " + size(type));
            if (!type.getRetention().isEmpty())
                out.println("  It " + type.getRetention() + "."
                        + (type.hasComplete()
                                ? " Old data was last removed completely " + TextFormats.age(type.getComplete(), now)
                                        + " ago."
                                : ""));
            if (type.getDigests() > 0)
                out.println("  Digests of keys without a time: " + TextFormats.count(type.getDigests()) + ", about "
                        + TextFormats.count(type.getDigestBytes()) + " bytes. UUIDs of version 7 leave none.");
            if (type.getHeld() > 0) out.println("  Delayed removals: " + TextFormats.count(type.getHeld()));
            type.getReasonsList().forEach(reason -> out.println("    " + reason.replaceAll("\\p{Cntrl}+", " ")));
        }
        new TreeMap<>(view.getCopiesMap())
                .forEach((name, time) ->
                        out.println(name + " has all events until " + TextFormats.age(time, now) + " ago."));
    }
}
