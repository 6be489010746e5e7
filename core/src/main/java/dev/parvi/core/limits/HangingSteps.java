package dev.parvi.core.limits;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.IntSupplier;
import java.util.stream.LongStream;

/**
 * Bounds the attempts of steps that were given up, but whose code has not returned, as in a socket without a time limit. Each keeps a thread, a
 * connection and some memory. A step may take as many places as it leaves free, so one provider gets half of them, and others still find some.
 * Thread-safe.
 */
public final class HangingSteps {
    /** Threads and connections belong to the process, however many nodes it has. */
    public static final HangingSteps OF_PROCESS = new HangingSteps(() -> Machine.PLACES);

    private static final Duration REPORTED_AFTER = Duration.ofSeconds(30);

    private final IntSupplier places;
    /** The oldest attempt of each step is first. */
    private final Map<Step, SequencedSet<Attempt>> byStep = new HashMap<>();

    private volatile int total;

    /** @param owner the process or consumer */
    public record Step(String owner, String name) {}

    /** @param isFull whether new attempts of the step wait */
    public record Report(Step step, int attempts, boolean isFull) {}

    HangingSteps(IntSupplier places) {
        this.places = places;
    }

    /** Returns the state of an attempt that begins. */
    public Attempt attemptOf(Step step) {
        return new Attempt(step);
    }

    /** Returns whether a new attempt must wait. Code may invent a name for each attempt, so its other steps wait too when no place is left. */
    public boolean isFull(Step step) {
        if (total == 0) return false;
        synchronized (this) {
            var free = places.getAsInt() - total;
            var own = byStep.get(step);
            return own != null
                    ? own.size() >= free
                    : free <= 0 && byStep.keySet().stream().anyMatch(other -> other.owner.equals(step.owner));
        }
    }

    /** Returns the steps that wait, or have an attempt that has been hanging for long. */
    public synchronized List<Report> reports() {
        var now = System.nanoTime();
        return byStep.entrySet().stream()
                .filter(each -> isFull(each.getKey())
                        || now - each.getValue().getFirst().sinceNanos >= REPORTED_AFTER.toNanos())
                .map(each -> new Report(each.getKey(), each.getValue().size(), isFull(each.getKey())))
                .toList();
    }

    /** One attempt. It hangs if it is given up while its code runs. */
    public final class Attempt {
        private final Step step;
        private boolean isRunning;
        private boolean isGivenUp;
        private long sinceNanos;

        private Attempt(Step step) {
            this.step = step;
        }

        public synchronized void onBegun() {
            isRunning = true;
            if (isGivenUp) add();
        }

        public synchronized void onGivenUp() {
            if (isRunning && !isGivenUp) add();
            isGivenUp = true;
        }

        public synchronized void onReturned() {
            if (isRunning && isGivenUp) remove();
            isRunning = false;
        }

        private void add() {
            synchronized (HangingSteps.this) {
                sinceNanos = System.nanoTime();
                byStep.computeIfAbsent(step, first -> new LinkedHashSet<>()).add(this);
                total++;
            }
        }

        private void remove() {
            synchronized (HangingSteps.this) {
                byStep.computeIfPresent(step, (any, all) -> all.remove(this) && all.isEmpty() ? null : all);
                total--;
            }
        }
    }

    /** Is read only when the first attempt hangs. */
    private static final class Machine {
        private static final long HEAP_BYTES_EACH = 64 << 10;
        private static final long STACK_BYTES_EACH = 192 << 10;
        private static final int PLACES_MIN = 256;
        private static final int PLACES_MAX = 8_192;
        static final int PLACES = Math.clamp(scarcest(), PLACES_MIN, PLACES_MAX);

        private static long scarcest() {
            var heap = Runtime.getRuntime().maxMemory();
            var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
            var files =
                    system instanceof UnixOperatingSystemMXBean unix ? unix.getMaxFileDescriptorCount() : PLACES_MAX;
            return LongStream.of(
                            heap / HEAP_BYTES_EACH,
                            (system.getTotalMemorySize() - heap) / STACK_BYTES_EACH,
                            files / 2,
                            threadsOfContainer() / 2)
                    .min()
                    .orElseThrow();
        }

        private static long threadsOfContainer() {
            try {
                return Long.parseLong(
                        Files.readString(Path.of("/sys/fs/cgroup/pids.max")).strip());
            } catch (IOException | NumberFormatException unlimited) {
                return Long.MAX_VALUE;
            }
        }
    }
}
