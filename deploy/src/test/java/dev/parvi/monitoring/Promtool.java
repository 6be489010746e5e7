package dev.parvi.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Runs promtool, which checks alert rules. */
final class Promtool {
    private static final String PROGRAM = "promtool";

    private Promtool() {}

    /** Skips the test if promtool is not installed. */
    static void require() {
        assumeTrue(Programs.find(PROGRAM).isPresent(), "skipped, not passed: it needs " + PROGRAM);
    }

    /** Runs promtool and returns its output. Fails if its exit code is not 0. */
    static String run(String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(PROGRAM));
        command.addAll(List.of(arguments));
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(printed).isZero();
        return printed;
    }
}
