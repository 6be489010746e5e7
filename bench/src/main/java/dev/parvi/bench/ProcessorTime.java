package dev.parvi.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Reads the CPU time of a process from the kernel. */
final class ProcessorTime {
    /** Clock ticks per second in /proc, the same on every Linux that supports Java. */
    private static final long TICKS = 100;

    private ProcessorTime() {}

    /** Returns the CPU time so far of these processes and of their descendants that still run. */
    static Duration withDescendants(List<ProcessHandle> processes) {
        return processes.stream()
                .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .reduce(Duration.ZERO, Duration::plus);
    }

    /** Returns the CPU time of all threads of the process so far. */
    static Duration of(long pid) {
        return read(pid, 11);
    }

    /** Returns the CPU time of the children of this process that have ended. */
    static Duration ofEndedChildren() {
        return read(ProcessHandle.current().pid(), 13);
    }

    /** @param field the place of the user time after the name of the program; the system time follows it */
    private static Duration read(long pid, int field) {
        try {
            var stat = Files.readString(Path.of("/proc", "" + pid, "stat"));
            var fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            var ticks = Long.parseLong(fields[field]) + Long.parseLong(fields[field + 1]);
            return Duration.ofMillis(ticks * 1_000 / TICKS);
        } catch (IOException failure) {
            throw new UncheckedIOException("the processor time of process " + pid + " cannot be read", failure);
        }
    }
}
