package dev.parvi.sharding.explain;

/** Creates commands with given durations. */
final class Commands {
    static final long MILLI = 1_000_000;

    private Commands() {}

    /** Returns a command that was just answered, with these milliseconds in each stage. */
    static CommandTimes answered(String entity, long mailbox, long lookUp, long code, long store) {
        var end = System.nanoTime();
        var decided = end - store * MILLI;
        var deciding = decided - code * MILLI;
        var taken = deciding - lookUp * MILLI;
        var times = new CommandTimes(entity, "Deposit", "", taken - mailbox * MILLI, taken);
        times.onDeciding(deciding);
        times.onDecided(decided);
        times.onAnswered("ok", end);
        return times;
    }
}
