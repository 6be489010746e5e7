package dev.parvi.runtime.cluster;

import dev.parvi.core.logs.Logs;
import dev.parvi.core.membership.Roster;
import dev.parvi.entity.NotServing;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A simulated store that holds only the roster. It counts the appends of work checks, and forgets them. */
final class RosterLog {
    /** A request that does not reach the store fails within this time, even if the store returns earlier. */
    private static final int TIMEOUT_MILLIS = 5_000;

    /** The machines that have tried an append. */
    final Set<SickMachine> writers = new HashSet<>();

    long checks;
    long readMillis = 2;
    long writeMillis = 10;

    private final EventLoop loop;
    private final Consumer<Roster> onChange;
    private final List<EventRecord> events = new ArrayList<>();
    private Roster roster = Roster.NONE;

    RosterLog(EventLoop loop, Consumer<Roster> onChange) {
        this.loop = loop;
        this.onChange = onChange;
    }

    Roster roster() {
        return roster;
    }

    Logs from(SickMachine machine) {
        return new Client(machine);
    }

    private final class Client implements Logs {
        private final SickMachine machine;

        Client(SickMachine machine) {
            this.machine = machine;
        }

        private <T> CompletableFuture<T> request(long millis, Supplier<T> work) {
            var result = new CompletableFuture<T>();
            if (machine.hasStore) loop.after(millis + machine.storeDelayMillis, () -> result.complete(work.get()));
            else loop.after(loop.below(TIMEOUT_MILLIS), () -> result.completeExceptionally(new NotServing("away")));
            return result;
        }

        @Override
        public CompletableFuture<Long> head(String name) {
            return request(readMillis, () -> roster.revision());
        }

        @Override
        public CompletableFuture<List<Entry>> read(String name, long from, long to, int max) {
            return request(readMillis, () -> List.of(new Entry(name, from, events.get((int) from - 1))));
        }

        @Override
        public CompletableFuture<Boolean> append(String name, long expectedHead, List<EventRecord> added) {
            if (!machine.canWrite)
                return request(0, () -> true)
                        .thenCompose(refused -> CompletableFuture.failedFuture(new NotServing("its rights are away")));
            if (!name.equals(Roster.LOG)) return request(writeMillis, () -> ++checks > 0);
            writers.add(machine);
            return request(writeMillis, () -> {
                if (expectedHead != events.size()) return false;
                events.addAll(added);
                roster = Roster.of(new Entry(name, events.size(), events.get(events.size() - 1)));
                onChange.accept(roster);
                return true;
            });
        }

        @Override
        public CompletableFuture<Long> recover(String name) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<List<Entry>> find(String name, String key, long head) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Void> erase(String name, long revision) {
            return request(writeMillis, () -> true).thenAccept(erased -> {});
        }
    }
}
