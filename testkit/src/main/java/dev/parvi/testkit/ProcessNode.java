package dev.parvi.testkit;

import dev.parvi.core.startup.StartWait;
import dev.parvi.testkit.jvm.JavaCommands;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A real node in its own JVM, with the class path of the test and free loopback ports. The process can be killed, frozen and terminated. It
 * ends at the latest with the process that started it, unless it is frozen.
 */
public final class ProcessNode implements TestNode {
    /** Options for a JVM that starts fast and needs little memory. */
    public static final List<String> SMALL_JVM = JavaCommands.SMALL_JVM;

    /**
     * A system property that starts each node in a session of its own. Linux then shares the processors between nodes instead of threads, so
     * that busy nodes do not starve one that starts. Ctrl-C in the terminal does not reach them.
     */
    public static final String OWN_SESSIONS = "parvi.testkit.own-sessions";

    private static final String UNSYNCED = "unsynced-commits";
    private static final String SETSID = "/usr/bin/setsid";

    private final Launch launch;
    private final Process process;
    private final long startedNanos;

    private ProcessNode(Launch launch, Process process, long startedNanos) {
        this.launch = launch;
        this.process = process;
        this.startedNanos = startedNanos;
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    }

    /**
     * The JVM of a node.
     *
     * @param home the folder of a JDK
     * @param options options of {@code java}
     * @param jars jars in addition to the class path of the test, such as those of an agent
     */
    public record Jvm(Path home, List<String> options, List<Path> jars) {
        public Jvm {
            options = List.copyOf(options);
            jars = List.copyOf(jars);
        }

        /** The JDK and the class path of the test. */
        public static Jvm own(List<String> options) {
            return new Jvm(Path.of(System.getProperty("java.home")), options, List.of());
        }

        private List<String> command() {
            var java = home.resolve("bin").resolve("java").toString();
            var command = new ArrayList<>(List.of(java));
            command.addAll(options);
            var isArchived = java.equals(JavaCommands.JAVA) && jars.isEmpty() && options.containsAll(SMALL_JVM);
            var classPath = new StringBuilder(JavaCommands.CLASS_PATH);
            jars.forEach(jar -> classPath.append(File.pathSeparator).append(jar));
            command.addAll(isArchived ? JavaCommands.nodeClasses() : List.of("-cp", classPath.toString()));
            return command;
        }
    }

    /** The parameters of a node, kept for a restart. */
    private record Launch(
            List<String> launcher,
            Jvm jvm,
            List<String> arguments,
            Map<String, String> environment,
            Path log,
            int port,
            int managementPort) {
        ProcessNode start() throws IOException {
            var command = jvm.command();
            command.addAll(0, launcher);
            if (Boolean.getBoolean(OWN_SESSIONS) && Files.isExecutable(Path.of(SETSID))) command.add(0, SETSID);
            command.addAll(
                    List.of(JavaCommands.PARVI, "run", "--port", "" + port, "--management-port", "" + managementPort));
            // The data of a test is thrown away, and its folder may be in memory. So each list of accepted risks gets
            // that risk.
            for (var argument : arguments)
                command.add(argument.replaceFirst("parvi\\.node\\.accepted-risks=\\[?", "$0" + UNSYNCED + ","));
            var started = System.nanoTime();
            var builder = new ProcessBuilder(isWindows() ? withArgumentFile(command) : command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
            builder.environment().putAll(environment);
            // The variables would hide the values of a file.
            if (arguments.stream().noneMatch(argument -> argument.startsWith("--config"))) {
                builder.environment().putIfAbsent("PARVI_NODE_ACCEPTED_RISKS", UNSYNCED);
                builder.environment().putIfAbsent("PARVI_HTTP_BATCHES", "on");
            }
            return new ProcessNode(this, builder.start(), started);
        }

        /** Windows limits a command line to 32,767 characters, which a class path can exceed, and removes quotes from arguments. */
        private List<String> withArgumentFile(List<String> command) throws IOException {
            var quoted = command.stream()
                    .skip(1)
                    .map(each -> '"'
                            + each.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n")
                            + '"')
                    .toList();
            var file = log.resolveSibling("node-" + port + ".arguments");
            Files.write(file, quoted, Charset.forName(System.getProperty("native.encoding", "UTF-8")));
            return List.of(command.get(0), "@" + file);
        }
    }

    /** Starts a node with these {@code java} options and further arguments of {@code parvi run}. Does not wait until it is ready. */
    public static ProcessNode start(List<String> jvmOptions, Path data, List<String> arguments) {
        return start(jvmOptions, Map.of(), data, data, arguments);
    }

    /** Starts a node in the given JVM. Does not wait until it is ready. */
    public static ProcessNode start(Jvm jvm, Path data, List<String> arguments) {
        return start(List.of(), jvm, Map.of(), data, data, arguments);
    }

    /**
     * Starts a node with separate folders for data and logs. Does not wait until it is ready.
     *
     * @param environment additional environment variables of the process
     */
    public static ProcessNode start(
            List<String> jvmOptions, Map<String, String> environment, Path data, Path logs, List<String> arguments) {
        return start(List.of(), Jvm.own(jvmOptions), environment, data, logs, arguments);
    }

    /**
     * Starts a node through another program. Does not wait until it is ready.
     *
     * @param launcher the words before {@code java}, such as {@code nice}. The program must replace itself with the JVM
     */
    public static ProcessNode start(
            List<String> launcher,
            Jvm jvm,
            Map<String, String> environment,
            Path data,
            Path logs,
            List<String> arguments) {
        try {
            Files.createDirectories(data);
            var port = TestNode.freePort();
            var managementPort = TestNode.freePort();
            var log = logs.resolve("node-" + port + ".log");
            var all = new ArrayList<>(List.of("--stop-with-parent", "--data", data.toString()));
            all.addAll(List.of("--set", "parvi.node.formation.give-up-after=" + START_MAX.toSeconds() + "s"));
            all.addAll(arguments);
            return new Launch(List.copyOf(launcher), jvm, all, Map.copyOf(environment), log, port, managementPort)
                    .start();
        } catch (IOException failure) {
            throw new UncheckedIOException("the node could not be started", failure);
        }
    }

    @Override
    public ProcessNode restart() {
        kill();
        try {
            return launch.start();
        } catch (IOException failure) {
            throw new UncheckedIOException("the node could not be started again", failure);
        }
    }

    StartWait beginWait() {
        return StartWait.of(process, START_MAX);
    }

    public long pid() {
        return process.pid();
    }

    @Override
    public boolean isAlive() {
        return process.isAlive();
    }

    @Override
    public int exitCode() {
        return process.exitValue();
    }

    @Override
    public String url() {
        return "http://127.0.0.1:" + launch.port;
    }

    @Override
    public String managementUrl() {
        return "http://127.0.0.1:" + launch.managementPort;
    }

    @Override
    public ProcessNode awaitReady() {
        TestNode.super.awaitReady();
        return this;
    }

    @Override
    public Duration sinceStart() {
        return Duration.ofNanos(System.nanoTime() - startedNanos);
    }

    /** Ends the process with {@code kill -9}. */
    @Override
    public void kill() {
        process.destroyForcibly();
        awaitEnd();
    }

    /**
     * Stops the process with {@code kill -STOP}. Its connections stay open.
     *
     * @throws UnsupportedOperationException on Windows
     */
    public void freeze() {
        signal("STOP");
    }

    /**
     * Resumes a frozen process with {@code kill -CONT}.
     *
     * @throws UnsupportedOperationException on Windows
     */
    public void thaw() {
        signal("CONT");
    }

    /**
     * Ends the process with {@code kill -TERM}: the node drains and leaves the cluster. Returns its exit code. Windows has no such signal, so
     * there the node's standard input is closed, which has the same effect.
     */
    @Override
    public int terminate() {
        if (isWindows()) closeInput();
        else process.destroy();
        return awaitEnd();
    }

    @Override
    public Path log() {
        return launch.log;
    }

    private static boolean isWindows() {
        return System.getProperty("os.name", "").startsWith("Windows");
    }

    private void closeInput() {
        try {
            process.getOutputStream().close();
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot ask the node to stop", failure);
        }
    }

    /** Uses the {@code kill} of the shell, because not every system has the program. */
    private void signal(String name) {
        if (isWindows())
            throw new UnsupportedOperationException(
                    "freeze and thaw are not supported on Windows, which has no signals: run this test in WSL");
        try {
            new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid())
                    .start()
                    .waitFor();
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot run kill", failure);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private int awaitEnd() {
        try {
            if (!process.waitFor(90, TimeUnit.SECONDS)) process.destroyForcibly();
            return process.waitFor();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return -1;
        }
    }
}
