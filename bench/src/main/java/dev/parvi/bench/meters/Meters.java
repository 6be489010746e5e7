package dev.parvi.bench.meters;

import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.process.ProcessContext;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The entities of the benchmarks of retention, processes and faults. */
public final class Meters {
    private static final Queue<long[]> LEAK = new ConcurrentLinkedQueue<>();

    private Meters() {}

    /** Never returns, and never frees its memory. */
    public static RuntimeException fillHeap() {
        while (true) LEAK.add(new long[100]);
    }

    private static Reading sum(Reading state, Added event) {
        return Reading.newBuilder()
                .setAmount(state.getAmount() + event.getAmount())
                .build();
    }

    public static final class Bounded extends BoundedEntity {
        @Override
        protected Effect<Reading> add(Reading state, Reading command, CommandContext context) {
            return persist(added(command.getAmount())).thenReply(after -> after);
        }

        @Override
        protected Reading added(Reading state, Added event) {
            return sum(state, event);
        }
    }

    public static final class Greedy extends UnboundedEntity {
        @Override
        protected Effect<Reading> add(Reading state, Reading command, CommandContext context) {
            throw fillHeap();
        }

        @Override
        protected Reading added(Reading state, Added event) {
            return state;
        }
    }

    public static final class Listed extends ListedEntity {
        @Override
        protected Effect<Reading> add(ListedReading state, Reading command, CommandContext context) {
            return persist(added(command.getAmount())).thenReply(after -> command);
        }

        @Override
        protected ListedReading added(ListedReading state, Added event) {
            return ListedReading.newBuilder()
                    .setAmount(state.getAmount() + event.getAmount())
                    .build();
        }
    }

    public static final class Round extends RoundProcess {
        private static final Reading ONE = Reading.newBuilder().setAmount(1).build();

        @Override
        protected Reading run(Tasks tasks, ProcessContext process) {
            var meters = ListedClient.of(process);
            for (var n = 0; n < tasks.getCommands(); n++)
                UnboundedClient.blocking(process).add(process.id(), ONE);
            for (var n = 0; n < tasks.getSteps(); n++) process.step("step", String.class, key -> key);
            for (var n = 0; n < tasks.getSleeps(); n++) process.sleep(Duration.ofMillis(tasks.getSleepMillis()));
            if (tasks.getVisitsAll()) process.forEach(meters.list().where("amount.from", 1), id -> meters.add(id, ONE));
            return ONE;
        }
    }

    public static final class Unbounded extends UnboundedEntity {
        @Override
        protected Effect<Reading> add(Reading state, Reading command, CommandContext context) {
            return persist(added(command.getAmount())).thenReply(after -> after);
        }

        @Override
        protected Reading added(Reading state, Added event) {
            return sum(state, event);
        }
    }
}
