package dev.parvi.core.process;

import dev.parvi.core.positions.Withheld;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.ProcessEngine;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessReport;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Holds the progress that one attempt of a step reports, and stores it at most once a second. Also notes whether a query of the attempt was rejected,
 * or has read erasable data. Thread-safe.
 */
final class StepProgress {
    private static final int LENGTH_MAX = 1_000;
    private static final Duration STORED_EVERY = Duration.ofSeconds(1);

    private final TurnRunner.Start start;
    private final ProcessCall step;
    private String last;
    private String stored;
    private boolean isStoring;
    private boolean hasEnded;
    private boolean hasReadErasable;
    private boolean hasRejectedQuery;

    StepProgress(TurnRunner.Start start, ProcessCall step) {
        this.start = start;
        this.step = step;
        this.last = step.getProgress();
        this.stored = last;
    }

    synchronized void onRejectedQuery() {
        hasRejectedQuery = true;
    }

    synchronized boolean hasRejectedQuery() {
        return hasRejectedQuery;
    }

    synchronized void onReadErasable() {
        hasReadErasable = true;
    }

    /** Returns whether the attempt has queried an entity whose data can be erased. */
    synchronized boolean hasReadErasable() {
        return hasReadErasable;
    }

    synchronized String last() {
        return last;
    }

    synchronized void record(String progress) {
        if (progress.length() > LENGTH_MAX)
            throw new Withheld(
                    HoldReason.LIMIT_REACHED,
                    "the progress of " + Calls.describe(step) + " has more than 1,000 characters");
        last = progress;
        if (!isStoring) store();
    }

    /** Returns the last progress, which is stored with the end of the attempt. */
    synchronized String end() {
        hasEnded = true;
        return last;
    }

    private synchronized void store() {
        isStoring = !hasEnded
                && !last.equals(stored)
                && ProcessEngine.of(start.state()).hasJournal();
        if (!isStoring) return;
        var sent = last;
        var report = TaskCommands.reportOn(start.state(), step)
                .setKind(ProcessReport.Kind.PROGRESS)
                .setProgress(sent);
        var unused = CommandRetries.ask(start.host(), start.own(".Attempt", report.build()))
                .whenComplete((outcome, failure) -> start.host().after(STORED_EVERY, () -> onAnswered(sent, failure)));
    }

    private synchronized void onAnswered(String sent, @Nullable Throwable failure) {
        if (failure == null) stored = sent;
        store();
    }
}
