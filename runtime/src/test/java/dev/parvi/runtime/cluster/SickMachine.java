package dev.parvi.runtime.cluster;

import dev.parvi.core.membership.PortAnswer;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** A simulated machine with its faults: those of its processor, of its connections to each other machine, and of its way to the store. */
final class SickMachine {
    /** TCP sends a lost packet again after this time, and doubles it each time. */
    private static final long RETRANSMIT_MILLIS = 200;

    private static final long BACK_OFF_MILLIS_MAX = 6_000;

    final int number;
    final String address;

    @Nullable
    NodeProcess process;

    boolean hasPower = true;
    boolean hasStore = true;
    boolean canWrite = true;
    boolean isLogRead = true;
    boolean hasRoomInLog = true;
    boolean hasFailingCommands;
    long storeDelayMillis;
    long threadDelayMillis;
    long commandsPerSecond = 100;
    long queriesPerSecond;
    long pausedUntil;

    /** How long a process of this machine is silent after its join, before it has started. */
    long slowStartMillis;

    private final EventLoop loop;

    private final Map<SickMachine, Connection> connections = new HashMap<>();

    SickMachine(int number, EventLoop loop) {
        this.number = number;
        this.address = "node-" + number;
        this.loop = loop;
    }

    /** Returns the connection that this machine opens. Its messages to the other machine use it; answers use the other machine's. */
    Connection to(SickMachine other) {
        return connections.computeIfAbsent(other, Connection::new);
    }

    void pause(long millis) {
        pausedUntil = Math.max(pausedUntil, loop.now() + millis);
    }

    boolean isPaused() {
        return pausedUntil > loop.now();
    }

    boolean canWork() {
        return hasStore && canWrite && hasRoomInLog && storeDelayMillis == 0 && threadDelayMillis == 0;
    }

    void heal() {
        hasPower = true;
        hasStore = true;
        canWrite = true;
        isLogRead = true;
        hasRoomInLog = true;
        hasFailingCommands = false;
        storeDelayMillis = 0;
        threadDelayMillis = 0;
        pausedUntil = 0;
        connections.values().forEach(Connection::heal);
    }

    @Override
    public String toString() {
        return address;
    }

    final class Connection {
        private final SickMachine target;
        private PortAnswer state = PortAnswer.ACCEPTED;
        private long brokenAt;
        private long usableAt;
        private long lastArrival;
        private final Queue<Runnable> unsent = new ArrayDeque<>();
        private int lossPercent;
        private long delayMillis;

        private Connection(SickMachine target) {
            this.target = target;
        }

        void drop() {
            fail(PortAnswer.NONE);
        }

        void refuse() {
            fail(PortAnswer.REFUSED);
        }

        private void fail(PortAnswer answer) {
            if (state == PortAnswer.ACCEPTED) brokenAt = loop.now();
            state = answer;
        }

        void lose(int percent) {
            lossPercent = percent;
        }

        void delay(long millis) {
            delayMillis = millis;
        }

        /** The sender notices the end of a fault only with its next attempt, and has backed off meanwhile. */
        void heal() {
            if (state != PortAnswer.ACCEPTED)
                usableAt = loop.now() + loop.below(1 + (int) Math.min(loop.now() - brokenAt, BACK_OFF_MILLIS_MAX) / 2);
            state = PortAnswer.ACCEPTED;
            lossPercent = 0;
            delayMillis = 0;
        }

        boolean isSound() {
            return state == PortAnswer.ACCEPTED && lossPercent == 0 && delayMillis == 0;
        }

        /** Delivers in order. A lost packet delays all that follow it. */
        void send(Runnable arrival) {
            if (state != PortAnswer.ACCEPTED || loop.now() < usableAt || !target.hasPower) return;
            unsent.add(arrival);
            if (unsent.size() == 1) transmit(RETRANSMIT_MILLIS);
        }

        private void transmit(long backOff) {
            for (var wait = backOff; !unsent.isEmpty(); wait = RETRANSMIT_MILLIS) {
                if (loop.chance(lossPercent)) {
                    var next = Math.min(2 * wait, BACK_OFF_MILLIS_MAX);
                    loop.after(wait, () -> transmit(next));
                    return;
                }
                lastArrival = Math.max(lastArrival, loop.now() + 1 + loop.below(3) + delayMillis);
                loop.after(lastArrival - loop.now(), unsent.remove());
            }
        }

        PortAnswer handshake(long timeoutMillis) {
            var isLost = loop.chance(lossPercent) || loop.chance(target.to(SickMachine.this).lossPercent);
            if (!target.hasPower || isLost || delayMillis > timeoutMillis) return PortAnswer.NONE;
            return state == PortAnswer.ACCEPTED && target.process == null ? PortAnswer.REFUSED : state;
        }
    }
}
