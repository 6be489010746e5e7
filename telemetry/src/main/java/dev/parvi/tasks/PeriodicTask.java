package dev.parvi.tasks;

import dev.parvi.tasks.BackgroundTask.Work;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Repeats the work of a {@link BackgroundTask} on its own thread, whatever it throws. */
public final class PeriodicTask implements AutoCloseable {
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);

    private final BackgroundTask task;
    private final ScheduledExecutorService timer;

    private PeriodicTask(String name) {
        this.task = BackgroundTask.regular(name);
        this.timer = Executors.newSingleThreadScheduledExecutor(Daemons.named("parvi-" + name));
    }

    /** Runs the work now, and again after each pause, which must be well below a minute. */
    public static PeriodicTask every(Duration pause, String name, Work work) {
        return every(pause, name, progress -> work.run());
    }

    /** Repeats work that may take longer than a minute. */
    public static PeriodicTask every(Duration pause, String name, LongWork work) {
        var periodic = new PeriodicTask(name);
        var task = periodic.task;
        periodic.repeat(Duration.ZERO, pause, () -> task.attempt(() -> work.run(task::onProgress)));
        return periodic;
    }

    /** Runs the work in this thread. If it fails, repeats it in the background until it succeeds. */
    public static PeriodicTask untilDone(String name, Work work) {
        var periodic = new PeriodicTask(name);
        if (periodic.task.attempt(work)) periodic.close();
        else periodic.retry(RETRY_PAUSE, work);
        return periodic;
    }

    /** Like {@link #untilDone}, but the first attempt runs in the background too. */
    public static PeriodicTask inBackground(String name, Work work) {
        var periodic = new PeriodicTask(name);
        periodic.retry(Duration.ZERO, work);
        return periodic;
    }

    private void retry(Duration first, Work work) {
        repeat(first, RETRY_PAUSE, () -> {
            if (task.attempt(work)) close();
        });
    }

    private void repeat(Duration first, Duration pause, Runnable attempt) {
        var unused = timer.scheduleWithFixedDelay(attempt, first.toMillis(), pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Interrupts the work, and does not repeat it. */
    @Override
    public void close() {
        task.close();
        timer.shutdownNow();
    }

    /** Work that reports its progress. */
    public interface LongWork {
        void run(Runnable onProgress) throws Exception;
    }
}
