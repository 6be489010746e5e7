package dev.parvi.servers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** Signals and sessions for the processes of test servers; not for applications. Windows has neither. */
public final class UnixProcesses {
    private UnixProcesses() {}

    public static boolean areSupported() {
        return !System.getProperty("os.name", "").startsWith("Windows");
    }

    /**
     * Returns a command that runs the given one under the same process id, and ignores Ctrl-C in the terminal. If the system has {@code
     * setsid}, which macOS lacks, the process also gets its own session. Linux gives each session one share of the processors, however many
     * threads it has.
     */
    public static List<String> detached(List<String> command) {
        var all = new ArrayList<>(List.of("sh", "-c", "trap '' INT; exec $(command -v setsid) \"$@\"", "parvi-server"));
        all.addAll(command);
        return all;
    }

    /**
     * Sends a signal such as {@code STOP}, and returns whether all processes got it. Uses the {@code kill} of the shell, because not every
     * system has the program.
     */
    public static boolean signal(String name, List<ProcessHandle> processes) {
        if (!areSupported())
            throw new UnsupportedOperationException(
                    "A server cannot be frozen on Windows, which has no SIG" + name + ".");
        var command = new ArrayList<>(List.of("sh", "-c", "kill -" + name + " \"$@\"", "parvi-signal"));
        processes.forEach(each -> command.add("" + each.pid()));
        try {
            var kill = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
            return kill.start().onExit().join().exitValue() == 0;
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot send the signal " + name, failure);
        }
    }
}
