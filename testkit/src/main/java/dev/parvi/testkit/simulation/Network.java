package dev.parvi.testkit.simulation;

/** Decides what happens to each message. Each seed has its own rates, so that no kind of fault always hides the effects of another. */
final class Network {
    private final EventLoop loop;
    private final int lostPercent;
    private final int latePercent;
    private final int repeatedPercent;
    private final int misroutedPercent;
    private final int outagePercent;
    private boolean isFaulty;
    private long busyUntil;

    Network(EventLoop loop) {
        this.loop = loop;
        lostPercent = loop.oneOf(0, 1, 3, 8);
        latePercent = loop.oneOf(0, 1, 3, 8);
        repeatedPercent = loop.oneOf(0, 10, 40);
        misroutedPercent = loop.oneOf(0, 10, 60);
        outagePercent = loop.oneOf(0, 10, 40);
    }

    void setFaulty(boolean hasFaults) {
        isFaulty = hasFaults;
    }

    boolean isFaulty() {
        return isFaulty;
    }

    long delay() {
        return happens(latePercent) ? longDelay() : 1 + loop.below(8);
    }

    long longDelay() {
        return awaited(1 + loop.below(loop.oneOf(100, 1_000, 4_000, 20_000)));
    }

    /** Returns the delay, before whose end the run is not at rest. */
    long awaited(long delay) {
        busyUntil = Math.max(busyUntil, loop.now() + delay);
        return delay;
    }

    /** Returns the time at which the last late message arrives. */
    long busyUntil() {
        return busyUntil;
    }

    boolean loses() {
        return happens(lostPercent);
    }

    boolean repeats() {
        return happens(repeatedPercent);
    }

    /** Returns whether a command reaches a node that only believes to own its entity. */
    boolean misroutes() {
        return happens(misroutedPercent);
    }

    /** Returns whether a delivery fails, as if another system that the consumer calls were down. */
    boolean hasOutage() {
        return happens(outagePercent);
    }

    private boolean happens(int percent) {
        return isFaulty && loop.chance(percent);
    }

    /** A failure that the simulation has caused. */
    static final class Fault extends RuntimeException {
        static final String PREFIX = "simulated: ";

        Fault(String what) {
            super(what, null, false, false);
        }

        @Override
        public String toString() {
            return PREFIX + getMessage();
        }
    }
}
