package dev.parvi.evidence;

import com.google.protobuf.Value;
import dev.parvi.testkit.drill.DrillCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import picocli.CommandLine;

/** Lists the faults that a drill can cause, from the output of {@code parvi drill --list}. */
final class FaultKinds {
    private FaultKinds() {}

    static List<FaultKind> all() {
        var json = new StringWriter();
        new CommandLine(new DrillCommand()).setOut(new PrintWriter(json)).execute("--list", "--json");
        return DrillOutcome.parsed(json.toString()).getFieldsOrThrow("mishaps").getListValue().getValuesList().stream()
                .map(Value::getStructValue)
                .map(faultKind -> new FaultKind(
                        faultKind.getFieldsOrThrow("name").getStringValue(),
                        faultKind.getFieldsOrThrow("description").getStringValue(),
                        (int) faultKind.getFieldsOrThrow("nodesMin").getNumberValue(),
                        faultKind.getFieldsOrThrow("needsServer").getBoolValue(),
                        faultKind.getFieldsOrThrow("needsRing").getBoolValue(),
                        faultKind.getFieldsOrThrow("missing").getStringValue()))
                .toList();
    }

    /**
     * A fault that a drill can cause.
     *
     * @param name the value for {@code --only}
     * @param nodesMin the minimum number of nodes
     * @param needsServer whether the fault affects the server of a store
     * @param needsRing whether it needs three servers of Cassandra
     * @param missing the requirements that this machine does not meet; empty if it meets all
     */
    record FaultKind(
            String name, String description, int nodesMin, boolean needsServer, boolean needsRing, String missing) {}
}
