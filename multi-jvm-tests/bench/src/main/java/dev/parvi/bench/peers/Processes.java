package dev.parvi.bench.peers;

import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** All processes of a measurement. They end when this is closed, and at the latest with this process. */
public final class Processes implements AutoCloseable {
    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    /** The options of every JVM that is measured. {@code parvi run} sets them too, except for the size of the heap. */
    public static final List<String> JVM = List.of(
            "-Xmx1g",
            "-XX:MaxGCPauseMillis=10",
            "-XX:MaxTenuringThreshold=0",
            "-XX:G1RSetUpdatingPauseTimePercent=90",
            "-XX:+UseTransparentHugePages");

    /** Returns all options of a node that shares this machine with others, as {@code parvi cluster} starts it. */
    public static List<String> jvmOfNode(int nodes) {
        var options = new ArrayList<>(JVM);
        options.addAll(List.of(
                "-XX:FreqInlineSize=100", "-XX:InlineSmallCode=800", "-XX:Tier3DelayOn=2", "-XX:Tier3DelayOff=1"));
        if (nodes > Runtime.getRuntime().availableProcessors()) options.add("-XX:TieredStopAtLevel=1");
        return options;
    }

    /** Ends the program and all its children when standard input is closed. */
    private static final String RUN = """
            exec 3<&0
            { read -r closed <&3; kill -s KILL -- -$$; } &
            exec "$@" 3<&- </dev/null
            """;

    private static final Duration START_MAX = Duration.ofMinutes(5);
    private static final int LINES_SHOWN = 20;

    private final Path folder;
    private final List<Process> programs = new ArrayList<>();
    private final Deque<Runnable> ends = new ArrayDeque<>();

    /** @param folder for the data and logs of all */
    public Processes(Path folder) {
        this.folder = folder;
    }

    /** Creates a folder for the data of a program. */
    Path folder(String name) throws IOException {
        return Files.createDirectories(folder.resolve(name));
    }

    public void start(String... command) throws IOException {
        var all = new ArrayList<>(List.of("setsid", "sh", "-c", RUN, "sh"));
        all.addAll(List.of(command));
        var process = new ProcessBuilder(all)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
        programs.add(process);
        onClose(() -> end(process));
    }

    /** Starts a class of this module in its own JVM. */
    void startJava(Class<?> main, String... arguments) throws IOException {
        var command = new ArrayList<String>();
        command.add(JAVA);
        command.addAll(JVM);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(List.of(arguments));
        start(command.toArray(String[]::new));
    }

    public List<ProcessHandle> programs() {
        return programs.stream().map(Process::toHandle).toList();
    }

    void onClose(Runnable end) {
        ends.push(end);
    }

    Path log() {
        return folder.resolve("log");
    }

    /** Repeats a request until the status is 2xx. */
    public void awaitAnswer(String method, String url, String body) throws IOException, InterruptedException {
        var end = System.nanoTime() + START_MAX.toNanos();
        while (!isAnswered(method, url, body)) {
            if (System.nanoTime() > end || !programs.stream().allMatch(Process::isAlive))
                throw new IllegalStateException("no answer from " + url + ":\n" + logged());
            Thread.sleep(50);
        }
    }

    private static boolean isAnswered(String method, String url, String body) {
        try {
            return TestNode.send(method, url, body, "Idempotency-Key", "first").statusCode() / 100 == 2;
        } catch (IOException notYet) {
            return false;
        }
    }

    /** Returns the last lines that the programs have printed. */
    private String logged() throws IOException {
        var lines = Files.exists(log()) ? Files.readAllLines(log()) : List.<String>of();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - LINES_SHOWN), lines.size()));
    }

    private static void end(Process process) {
        var all = process.descendants().toList();
        try {
            process.getOutputStream().close();
        } catch (IOException failure) {
            throw new UncheckedIOException("a process cannot be ended", failure);
        }
        process.onExit().join();
        all.forEach(each -> each.onExit().join());
    }

    @Override
    public void close() {
        while (!ends.isEmpty()) ends.pop().run();
    }
}
