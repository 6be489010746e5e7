package dev.parvi.testkit.simulation.loop;

/** Decides what happens to each message. Each seed has its own rates, so that no kind of fault always hides the effects of another. */
public final class Network {
    private final EventLoop loop;
    private final int lostPercent;
    private final int latePercent;
    private final int repeatedPercent;
    private final int misroutedPercent;
    private final int outagePercent;
    private boolean isFaulty;
    private long busyUntil;

    public Network(EventLoop loop) {
        this.loop = loop;
        lostPercent = loop.oneOf(0, 1, 3, 8);
        latePercent = loop.oneOf(0, 1, 3, 8);
        repeatedPercent = loop.oneOf(0, 10, 40);
        misroutedPercent = loop.oneOf(0, 10, 60);
        outagePercent = loop.oneOf(0, 10, 40);
    }

    public void setFaulty(boolean hasFaults) {
        isFaulty = hasFaults;
    }

    public boolean isFaulty() {
        return isFaulty;
    }

    public long delay() {
        return happens(latePercent) ? longDelay() : 1 + loop.below(8);
    }

    public long longDelay() {
        return awaited(1 + loop.below(loop.oneOf(100, 1_000, 4_000, 20_000)));
    }

    /** Returns the delay, before whose end the run is not at rest. */
    public long awaited(long delay) {
        busyUntil = Math.max(busyUntil, loop.now() + delay);
        return delay;
    }

    /** Returns the time at which the last late message arrives. */
    public long busyUntil() {
        return busyUntil;
    }

    public boolean loses() {
        return happens(lostPercent);
    }

    public boolean repeats() {
        return happens(repeatedPercent);
    }

    /** Returns whether a command reaches a node that only believes to own its entity. */
    public boolean misroutes() {
        return happens(misroutedPercent);
    }

    /** Returns whether a delivery fails, as if another system that the consumer calls were down. */
    public boolean hasOutage() {
        return happens(outagePercent);
    }

    private boolean happens(int percent) {
        return isFaulty && loop.chance(percent);
    }

    /** A failure that the simulation has caused. */
    public static final class Fault extends RuntimeException {
        public static final String PREFIX = "simulated: ";

        public Fault(String what) {
            super(what, null, false, false);
        }

        @Override
        public String toString() {
            return PREFIX + getMessage();
        }
    }
}
