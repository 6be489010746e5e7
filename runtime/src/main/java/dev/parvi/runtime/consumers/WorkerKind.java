package dev.parvi.runtime.consumers;

import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.delivery.WorkerLoop;
import dev.parvi.core.removal.Purger;
import dev.parvi.core.workers.Worker;
import dev.parvi.entity.EventConsumer;
import java.util.function.BiFunction;

/** What the workers with one name do: deliver to a consumer, or purge a type. */
record WorkerKind(String name, String type, boolean isConsumer, BiFunction<Integer, WorkerHost, WorkerLoop> start) {
    static WorkerKind of(EventConsumer<?> consumer) {
        return new WorkerKind(
                consumer.name(), consumer.type().name(), true, (number, host) -> new Worker(consumer, number, host));
    }

    /** Purges are too rare for more workers, and too late for hints. */
    static WorkerKind purging(String type) {
        return new WorkerKind(Purger.nameOf(type), type, false, (number, host) -> new Purger(type, number, host));
    }
}
