package dev.parvi.testkit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Divides a budget of time among simulations, on all cores. Each runs its seeds in order, at least one, and stops at its first violation. */
final class SeedSearch {
    private static final Duration REPORTED_EVERY = Duration.ofSeconds(30);

    private final long first;
    private final List<Progress> all;
    private final List<AssertionError> failures = new ArrayList<>();
    private long reportedAt = System.nanoTime();

    /**
     * @param share its time, relative to the other subjects
     * @param runners is called once by each thread, because simulations keep state. A runner throws if its seed has a violation
     */
    record Subject(String name, int share, Supplier<LongConsumer> runners) {}

    private static final class Progress {
        final Subject subject;
        long begun;
        long nanos;
        boolean hasFailed;

        Progress(Subject subject) {
            this.subject = subject;
        }
    }

    private record Job(Progress progress, long seed) {}

    SeedSearch(List<Subject> subjects, long first) {
        this.first = first;
        this.all = subjects.stream().map(Progress::new).toList();
    }

    /** Returns the violations, each with the command that repeats it. */
    List<AssertionError> run(Duration budget) {
        var end = System.nanoTime() + budget.toNanos();
        var threads = Stream.generate(
                        () -> CompletableFuture.runAsync(() -> work(end), task -> new Thread(task, "seeds").start()))
                .limit(Runtime.getRuntime().availableProcessors())
                .toList();
        threads.forEach(CompletableFuture::join);
        for (var each : all)
            System.out.println(each.subject.name + ": " + each.begun + " seeds from " + first
                    + (each.hasFailed ? ", FAILED" : ""));
        return failures;
    }

    private void work(long end) {
        var runners = new HashMap<Subject, LongConsumer>();
        for (var job = next(end); job != null; job = next(end)) {
            var begun = System.nanoTime();
            try {
                runners.computeIfAbsent(job.progress.subject, subject -> subject.runners.get())
                        .accept(job.seed);
            } catch (RuntimeException | Error violation) {
                onFailed(job, violation);
            }
            onEnded(job, begun, end);
        }
    }

    private synchronized @Nullable Job next(long end) {
        var hasTime = System.nanoTime() - end < 0;
        return all.stream()
                .filter(each -> !each.hasFailed && (hasTime || each.begun == 0))
                .min(Comparator.comparingLong(each -> each.nanos / each.subject.share))
                .map(each -> new Job(each, first + each.begun++))
                .orElse(null);
    }

    private synchronized void onFailed(Job job, Throwable violation) {
        job.progress.hasFailed = true;
        var sentence =
                "A seed has failed. Repeat it with: ./mvnw verify -am -pl persistence/cassandra -Dtest=FurtherSeedsTest"
                        + " -Dparvi.seeds.only=" + job.progress.subject.name + " -Dparvi.seeds.first=" + job.seed
                        + " -Dparvi.seeds.minutes=0";
        System.out.println(sentence);
        failures.add(new AssertionError(sentence, violation));
    }

    private synchronized void onEnded(Job job, long begun, long end) {
        var now = System.nanoTime();
        job.progress.nanos += now - begun;
        if (now - reportedAt < REPORTED_EVERY.toNanos()) return;
        reportedAt = now;
        System.out.println(all.stream().mapToLong(each -> each.begun).sum() + " seeds, " + failures.size() + " failed, "
                + Duration.ofNanos(Math.max(0, end - now)).toSeconds() + " s left");
    }
}
