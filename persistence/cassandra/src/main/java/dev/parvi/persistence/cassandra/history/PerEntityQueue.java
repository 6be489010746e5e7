package dev.parvi.persistence.cassandra.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;

/**
 * Runs one group of writes per entity at a time, and a bounded number of groups in total. Writes that arrive meanwhile wait and form the entity's
 * next group, as in a group commit. The queue of one entity is a <i>lane</i>, which exists only while it has waiting or running writes.
 *
 * @param <W> the type of a write
 */
final class PerEntityQueue<W> {
    private final int runningMax;
    private final BiPredicate<List<W>, W> joins;
    private final Run<W> run;
    private final Map<String, Lane<W>> lanes = new HashMap<>();
    private final ArrayDeque<Lane<W>> ready = new ArrayDeque<>();
    private int running;

    /**
     * @param joins returns whether a write may be added to the group before it
     */
    PerEntityQueue(int runningMax, BiPredicate<List<W>, W> joins, Run<W> run) {
        this.runningMax = runningMax;
        this.joins = joins;
        this.run = run;
    }

    void add(String entity, W write) {
        synchronized (this) {
            var lane = lanes.get(entity);
            if (lane == null) {
                lane = new Lane<>(entity);
                lanes.put(entity, lane);
                ready.add(lane);
            }
            lane.waiting.add(write);
        }
        startReady();
    }

    private void startReady() {
        while (true) {
            Lane<W> lane;
            List<W> group;
            synchronized (this) {
                if (running >= runningMax || ready.isEmpty()) return;
                lane = ready.remove();
                group = nextGroup(lane);
                running++;
            }
            var slot = new Slot();
            var end = run.start(group, slot);
            // A callback on a complete future runs at once, and would call this method again. Thousands of refused
            // writes would then overflow the stack, so a group that is already complete is handled in this loop.
            if (end.isDone()) leave(lane, slot);
            else end.whenComplete((done, failure) -> onDone(lane, slot));
        }
    }

    private List<W> nextGroup(Lane<W> lane) {
        var group = new ArrayList<W>(1);
        group.add(lane.waiting.remove());
        while (!lane.waiting.isEmpty() && joins.test(group, lane.waiting.element())) group.add(lane.waiting.remove());
        return group;
    }

    private void onDone(Lane<W> lane, Slot slot) {
        leave(lane, slot);
        startReady();
    }

    private synchronized void leave(Lane<W> lane, Slot slot) {
        slot.free();
        if (lane.waiting.isEmpty()) lanes.remove(lane.entity);
        else ready.add(lane);
    }

    /** Runs groups of writes. */
    @FunctionalInterface
    interface Run<W> {
        /**
         * Returns a future that completes when the next group of the entity may run. Must not throw an exception.
         *
         * @param slot releases the group's place among the limited number of running groups. A group may call it early if it only has to wait
         */
        CompletableFuture<?> start(List<W> group, Runnable slot);
    }

    /** A slot for one group. It is released once, by the group itself or at its end. */
    private final class Slot implements Runnable {
        private boolean isFree;

        @Override
        public void run() {
            free();
            startReady();
        }

        void free() {
            synchronized (PerEntityQueue.this) {
                if (isFree) return;
                isFree = true;
                running--;
            }
        }
    }

    private static final class Lane<W> {
        final String entity;
        final ArrayDeque<W> waiting = new ArrayDeque<>(2);

        Lane(String entity) {
            this.entity = entity;
        }
    }
}
