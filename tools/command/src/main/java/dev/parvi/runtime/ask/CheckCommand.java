package dev.parvi.runtime.ask;

import com.google.protobuf.Struct;
import com.google.protobuf.StructOrBuilder;
import com.google.protobuf.Value;
import dev.parvi.protobuf.Condition;
import dev.parvi.protobuf.ConditionList;
import dev.parvi.protobuf.RiskReport;
import dev.parvi.runtime.config.StartFailure;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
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

/** The {@code parvi check} command: shows the conditions of a cluster, with an exit code for scripts and {@code helm test}. */
@Command(
        name = "check",
        description = "Checks that a cluster is complete and healthy. Sends no command.",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        optionListHeading = "%nOptions:%n",
        footer = {
            "",
            "Exit code 3: there is a problem. 6: there is only a risk that parvi.node.accepted-risks lacks.",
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
            description = "The number of members that must be up. Default: the number in the settings")
    private int nodes;

    @Option(
            names = "--risks",
            description = "Also tests the conditions of the guarantees, and says what could be lost.")
    private boolean failsOnRisks;

    @Option(names = "--show-risks", description = "The same, but risks do not change the exit code.")
    private boolean showsRisks;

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
        var hasRisks = true;
        var isHealthy = problems.isEmpty();
        if (node.isAllowed(url, "/status")) {
            printService(url);
            isHealthy &= printConditions(url);
            hasRisks = (failsOnRisks || showsRisks) && checkRisks(url);
        } else print("The conditions and risks are not checked without a token.");
        var fails = failsOnRisks && hasRisks;
        if (isHealthy && !fails) print("No problems found.");
        problems.forEach(this::print);
        return (!isHealthy ? StartFailure.Exit.MACHINE : fails ? StartFailure.Exit.DAMAGE : StartFailure.Exit.OK)
                .code();
    }

    /** Returns whether the node has found no problem. Risks have options of their own. */
    private boolean printConditions(String url) {
        var list = ConditionList.newBuilder();
        ManagementClient.read(node.ask(url, "/conditions" + (nodes == 0 ? "" : "?nodes=" + nodes)), list);
        for (var condition : list.getConditionsList())
            if (condition.getSeverity() != Condition.Severity.RISK)
                ConditionText.print(condition, Instant.now(), spec.commandLine().getOut());
        return list.getHealthy();
    }

    /** Returns whether there is a risk that is not accepted. */
    private boolean checkRisks(String url) {
        var report = RiskReport.newBuilder();
        ManagementClient.read(node.ask(url, "/risks"), report);
        for (var risk : report.getChecksList())
            print(
                    risk.getRemedy().isEmpty()
                            ? "ok    " + risk.getWhat()
                            : (risk.getAccepted() ? "known " : "RISK  ") + risk.getWhat() + ". " + risk.getRemedy()
                                    + " [" + risk.getName() + "]");
        return report.getChecksList().stream()
                .anyMatch(risk -> !risk.getRemedy().isEmpty() && !risk.getAccepted());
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

    private void printService(String url) {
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
