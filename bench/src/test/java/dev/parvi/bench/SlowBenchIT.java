package dev.parvi.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Tests that slow clients do not lock out others, even if there are more of them than allowed connections, and that they do so with a
 * default Pekko HTTP server.
 */
@Tag("long")
class SlowBenchIT {
    private static final Pattern ROW =
            Pattern.compile("\"name\":\"([^\"]*)\".*?\"p99 ms\":([0-9.]+).*?\"failed\":([0-9.]+)");

    @TempDir
    Path folder;

    @Test
    void normal_clients_are_served_despite_too_many_slow_senders() throws IOException {
        var rows = run("--kinds=HEADER,BODY", "--connections=2000", "--set=parvi.http.connections-max=1024");

        assertThat(rows).hasSize(4);
        requireServed(rows, SlowClients.Kind.HEADER);
        requireServed(rows, SlowClients.Kind.BODY);
        assertThat(row(rows, "stock Pekko HTTP slow header").p99Millis()).isGreaterThan(4_900);
    }

    /** Each reader asks for long pages. With thousands of them, the result would depend on the speed of the machine. */
    @Test
    void normal_clients_are_served_despite_slow_readers() throws IOException {
        requireServed(run("--no-stock", "--kinds=READ", "--connections=200"), SlowClients.Kind.READ);
    }

    private Map<String, Row> run(String... options) throws IOException {
        var json = folder.resolve("slow.json");
        var common =
                Stream.of("slow", "--rate=20", "--seconds=6", "--set=parvi.http.head-timeout=60s", "--json=" + json);
        var arguments = Stream.concat(common, Stream.of(options)).toArray(String[]::new);
        assertThat(new CommandLine(new Bench()).execute(arguments)).isZero();
        return rows(Files.readString(json));
    }

    private static void requireServed(Map<String, Row> rows, SlowClients.Kind kind) {
        var row = row(rows, "node slow " + kind.word());
        assertThat(row.failed()).as("failed beside slow %s", kind).isZero();
        assertThat(row.p99Millis()).as("p99 beside slow %s", kind).isLessThan(4_500);
    }

    private static Row row(Map<String, Row> rows, String name) {
        return Objects.requireNonNull(rows.get(name), name);
    }

    private static Map<String, Row> rows(String json) {
        return ROW.matcher(json)
                .results()
                .collect(Collectors.toMap(
                        row -> row.group(1),
                        row -> new Row(Double.parseDouble(row.group(2)), Double.parseDouble(row.group(3)))));
    }

    private record Row(double p99Millis, double failed) {}
}
