package dev.parvi.testkit.jvm;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Builds the commands that start a JVM with the class path of the test. After some starts of nodes, a {@link ClassArchive} is created in the
 * background, and deleted when the tests end.
 *
 * <p>A build that starts many nodes sets the system property {@code parvi.testkit.archive} to its build folder. The first node
 * then waits for the archive, and later runs of the same classes find it there.
 */
public final class JavaCommands {
    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();
    public static final String CLASS_PATH = System.getProperty("java.class.path");
    public static final String PARVI = "dev.parvi.runtime.command.Parvi";
    public static final List<String> SMALL_JVM =
            List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m", "-Xshare:auto");

    private static final String ARCHIVE_FOLDER = System.getProperty("parvi.testkit.archive", "");
    private static final List<String> WITHOUT_ARCHIVE = List.of("-cp", CLASS_PATH);

    /** With fewer starts, creating the archive takes longer than it saves. */
    private static final int STARTS_WITHOUT = 10;

    private static final AtomicInteger STARTS = new AtomicInteger();

    private static volatile List<String> temporary = WITHOUT_ARCHIVE;
    private static @Nullable List<String> kept;

    private JavaCommands() {}

    /** Returns the command {@code parvi}, as a list to which arguments can be added. */
    public static List<String> parvi(String... jvmOptions) {
        return command(nodeClasses(), PARVI, jvmOptions);
    }

    /** Returns the command for a class that starts no node, as a list to which arguments can be added. */
    public static List<String> of(Class<?> main, String... jvmOptions) {
        return command(WITHOUT_ARCHIVE, main.getName(), jvmOptions);
    }

    /** Returns the options of {@code java} for the class path of a small node, with the archive if it exists. */
    public static List<String> nodeClasses() {
        if (!ARCHIVE_FOLDER.isEmpty()) return kept();
        if (STARTS.incrementAndGet() == STARTS_WITHOUT) {
            var thread = new Thread(
                    () -> temporary = ClassArchive.temporary().orElse(WITHOUT_ARCHIVE), "parvi-class-archive");
            thread.setDaemon(true);
            thread.start();
        }
        return temporary;
    }

    private static synchronized List<String> kept() {
        if (kept == null) kept = ClassArchive.in(Path.of(ARCHIVE_FOLDER)).orElse(WITHOUT_ARCHIVE);
        return kept;
    }

    static List<String> command(List<String> classes, String main, String... jvmOptions) {
        var command = new ArrayList<>(List.of(JAVA));
        command.addAll(SMALL_JVM);
        command.addAll(List.of(jvmOptions));
        command.addAll(classes);
        command.add(main);
        return command;
    }
}
