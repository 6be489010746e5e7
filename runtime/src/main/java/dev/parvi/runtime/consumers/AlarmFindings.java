package dev.parvi.runtime.consumers;

import dev.parvi.core.alarms.AlarmWorker;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.EntityType;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.AlarmProgress;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.Finding;
import dev.parvi.tasks.PeriodicTask;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads from the positions of the workers which alarms keep failing, so that every node can show them. */
public final class AlarmFindings {
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final int SHOWN = 3;

    private final List<String> types;
    private final EventStore store;
    private volatile List<Finding> findings = List.of();
    private String mark = "";

    public AlarmFindings(List<EntityType<?, ?>> types, EventStore store) {
        this.types = types.stream()
                .filter(type -> type.alarm().isPresent())
                .map(EntityType::name)
                .toList();
        this.store = store;
    }

    /** Starts the reads, unless no type has an alarm. */
    public Optional<PeriodicTask> start() {
        return types.isEmpty()
                ? Optional.empty()
                : Optional.of(PeriodicTask.every(INTERVAL, "alarm-findings", this::update));
    }

    /** Returns what the last read has found. */
    public List<Finding> current() {
        return findings;
    }

    private void update() {
        var now = store.changeMark().join();
        if (!now.isEmpty() && now.equals(mark)) return;
        findings = types.stream().flatMap(type -> findingOf(type).stream()).toList();
        mark = now;
    }

    private Optional<Finding> findingOf(String type) {
        var workers = new Positions(new StoreAdapter(store))
                .allOf(AlarmWorker.nameOf(type)).join().stream()
                        .map(ConsumerPosition::getAlarms)
                        .toList();
        var count = workers.stream().mapToInt(AlarmProgress::getFailing).sum();
        if (count == 0) return Optional.empty();
        var examples = workers.stream()
                .flatMap(worker -> worker.getExamplesList().stream())
                .limit(SHOWN)
                .map(each -> "The alarm of " + each.getEntity() + " keeps failing: " + each.getReason() + ".")
                .collect(Collectors.joining(" "));
        return Optional.of(Finding.newBuilder()
                .setCode("failing-alarms")
                .setWhat(examples + (count > SHOWN ? " At least " + count + " alarms of " + type + " fail." : ""))
                .setNextStep(
                        "Correct the cause; if alarm throws, the node of the entity logs the exception. Each alarm is tried again within a minute.")
                .build());
    }
}
