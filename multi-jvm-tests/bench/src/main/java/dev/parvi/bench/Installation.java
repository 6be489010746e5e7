package dev.parvi.bench;

import dev.parvi.bench.peers.Processes;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * An installed release, which is run by its launcher as users do.
 *
 * @param folder the working directory of its commands
 */
record Installation(Path home, Path folder) {
    /** A node with the samples. */
    record Node(Processes processes, String url, String managementUrl, Turn start) implements AutoCloseable {
        LoadGenerator load(int clients) {
            return new LoadGenerator(clients, processes.programs());
        }

        @Override
        public void close() {
            processes.close();
        }
    }

    /** Returns when the node answers. Its start is the time until then. */
    Node start(String data, String... options) {
        try {
            var processes = new Processes(Files.createDirectories(folder.resolve(data + "-log")));
            var url = "http://127.0.0.1:" + TestNode.freePort();
            var managementUrl = "http://127.0.0.1:" + TestNode.freePort();
            var all = new ArrayList<>(command(
                    "run",
                    "--port=" + portOf(url),
                    "--management-port=" + portOf(managementUrl),
                    "--data=" + folder.resolve(data)));
            all.addAll(List.of(options));
            var isSecure = all.stream().anyMatch(option -> option.contains("parvi.http.tls"));
            var begun = System.nanoTime();
            processes.start(all.toArray(String[]::new));
            if (isSecure) processes.awaitAnswer("GET", managementUrl + "/ready", "");
            else processes.awaitAnswer("POST", url + "/account/first/deposit", "{\"amount\":1}");
            var start = Turn.ofOnce(
                    1, Duration.ofNanos(System.nanoTime() - begun), LoadGenerator.processorTime(processes.programs()));
            return new Node(processes, isSecure ? url.replace("http:", "https:") : url, managementUrl, start);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }

    private static String portOf(String url) {
        return url.substring(url.lastIndexOf(':') + 1);
    }

    List<String> command(String... arguments) {
        return Stream.concat(Stream.of(home.resolve("bin/parvi").toString()), Stream.of(arguments))
                .toList();
    }

    /** Runs a program to its end, and returns its output. Throws if it fails. */
    String run(List<String> command) {
        try {
            var process = new ProcessBuilder(command)
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .start();
            var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.onExit().join().exitValue() != 0)
                throw new IllegalStateException(command + " has failed:\n" + output);
            return output;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Measures one run of a program. The shell reports its CPU time, which is gone from the list of processes when it has ended. */
    Turn time(List<String> command) {
        var timed = new ArrayList<>(List.of("bash", "-c", "TIMEFORMAT='%R %U %S'; LC_NUMERIC=C; time \"$@\"", "bash"));
        timed.addAll(command);
        var seconds = Stream.of(run(timed).lines().toList().getLast().split(" ", -1))
                .map(each -> Duration.parse("PT" + each + "S"))
                .toList();
        return Turn.ofOnce(1, seconds.get(0), seconds.get(1).plus(seconds.get(2)));
    }
}
