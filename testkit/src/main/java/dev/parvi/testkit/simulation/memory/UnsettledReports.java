package dev.parvi.testkit.simulation.memory;

import java.util.function.Consumer;

/** Warns of the unsettled effects of processes, or fails a test for them. Thread-safe. */
public final class UnsettledReports {
    /** A simulation would otherwise warn in each of its seeds. */
    private static final int WARNINGS_MAX = 10;

    private int warnings;
    private boolean fails;

    public synchronized void failFromNow() {
        fails = true;
    }

    public synchronized void report(String sentence, Consumer<String> fail) {
        var advice = sentence
                + (sentence.endsWith("discarded")
                        ? ". Give its rpc the option only_if_awaited, or pass it to process.discardUnused"
                        : ". Give it an undo, join its task, or pass its StepFailed to process.undo or process.keep");
        if (fails) fail.accept(advice);
        else if (warnings < WARNINGS_MAX)
            System.getLogger("dev.parvi.testkit")
                    .log(
                            System.Logger.Level.WARNING,
                            advice + (++warnings < WARNINGS_MAX ? "" : ". Further ones are not logged"));
    }
}
