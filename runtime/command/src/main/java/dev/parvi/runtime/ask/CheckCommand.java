package dev.parvi.runtime.ask;

import com.google.protobuf.Struct;
import com.google.protobuf.StructOrBuilder;
import com.google.protobuf.Value;
import dev.parvi.core.removal.Purger;
import dev.parvi.protobuf.ConsumersView;
import dev.parvi.protobuf.Top;
import dev.parvi.runtime.config.StartFailure;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code parvi check} command: decides whether a cluster is healthy, for scripts and {@code helm test}. */
@Command(
        name = "check",
        description = "Checks that a cluster is complete and healthy. Sends no command.",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        optionListHeading = "%nOptions:%n",
        footer = {
            "",
            "Exit code 3: there is a problem.",
            "",
            "Example:",
            "  parvi check --node http://10.0.0.7:9080 --clients http://orders:8080 --nodes 3"
        })
public final class CheckCommand implements Callable<Integer> {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(15);

    @Mixin
    private ManagementClient node = new ManagementClient();

    @Option(names = "--clients", paramLabel = "URL", description = "The address for clients, which must respond too.")
    private @Nullable URI clients;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "The number of members that must be up. Default: that of the settings")
    private int nodes;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    private final List<String> problems = new ArrayList<>();

    @Override
    public Integer call() throws InterruptedException {
        if (nodes < 0) throw StartFailure.usage("--nodes must not be negative, but is " + nodes + ".");
        var url = node.url();
        node.ask(url, "/ready");
        print("The node at " + url + " is ready.");
        if (clients != null) checkClients(clients);
        if (node.isAllowed(url, "/status")) {
            checkCluster(url);
            checkBackgroundWork(url);
        } else print("Members, consumers and tasks are not checked without a token.");
        if (problems.isEmpty()) print("No problems found.");
        problems.forEach(this::print);
        return (problems.isEmpty() ? StartFailure.Exit.OK : StartFailure.Exit.MACHINE).code();
    }

    /** A refusal of a caller without a token also shows that a node has responded. */
    private void checkClients(URI url) throws InterruptedException {
        try {
            var request = HttpRequest.newBuilder(url.resolve("/openapi.json")).timeout(ANSWER_MAX);
            var status =
                    node.forClients().send(request, BodyHandlers.discarding()).statusCode();
            if (Set.of(200, 401, 403).contains(status)) print("Clients are served at " + url + ".");
            else problems.add(url + " returned the status " + status + ".");
        } catch (IOException failure) {
            problems.add(TlsErrors.explain(url.toString(), failure).orElse("No node answers at " + url + "."));
        } catch (IllegalArgumentException wrong) {
            throw StartFailure.usage("--clients must be like http://127.0.0.1:8080, but is " + url + ".");
        }
    }

    private void checkCluster(String url) {
        var status = Struct.newBuilder();
        ManagementClient.read(node.ask(url, "/status"), status);
        var up = objects(status, "members")
                .filter(member -> text(member, "state").equalsIgnoreCase("up")
                        && field(member, "reachable").getBoolValue())
                .count();
        var types =
                field(status, "types").getListValue().getValuesList().stream().map(Value::getStringValue);
        print(text(status, "service") + " " + text(status, "serviceVersion") + " serves "
                + types.collect(Collectors.joining(", ")) + " on " + up + (up == 1 ? " node." : " nodes."));
        if (up < nodes) problems.add("Only " + up + " of " + nodes + " nodes are up and reachable.");
        // With an autoscaler, the settings have the greatest number of nodes.
        objects(status, "findings")
                .filter(finding -> !text(finding, "code").equals("missing-nodes") || nodes == 0)
                .forEach(finding -> problems.add(text(finding, "what")));
    }

    private void checkBackgroundWork(String url) {
        var consumers = ConsumersView.newBuilder();
        ManagementClient.read(node.ask(url, "/consumers"), consumers);
        for (var consumer : consumers.getConsumersList())
            if (!consumer.getStopped().isEmpty() || consumer.getHeldCount() > 0 && !Purger.isName(consumer.getName()))
                problems.add(
                        "Events wait because the consumer " + consumer.getName() + " has failed: see parvi consumers.");
        var top = Top.newBuilder();
        ManagementClient.read(node.ask(url, "/top"), top);
        for (var each : top.getNodesList())
            for (var task : each.getFailingTasksList())
                problems.add("The task " + task.getTask() + " of "
                        + each.getNode().getName() + " fails: " + task.getReason());
    }

    private static Stream<Struct> objects(StructOrBuilder parent, String name) {
        return field(parent, name).getListValue().getValuesList().stream().map(Value::getStructValue);
    }

    private static String text(StructOrBuilder parent, String name) {
        return field(parent, name).getStringValue();
    }

    private static Value field(StructOrBuilder parent, String name) {
        return parent.getFieldsOrDefault(name, Value.getDefaultInstance());
    }

    private void print(String line) {
        spec.commandLine().getOut().println(line.replaceAll("\\p{Cc}", "?"));
    }
}
