package dev.parvi.core.copy;

import dev.parvi.core.timers.Schedule.Timer;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.ExportedTimer;
import dev.parvi.protobuf.ExportedTimers;

/** Stores blocks of timers as an import does, for the first worker of a consumer. */
public record TimerBlocks(EventStore target, String consumer) {
    public void store(boolean replacesAll, Timer... timers) {
        var block = ExportedTimers.newBuilder().setConsumer(consumer).setReplacesAll(replacesAll);
        for (var timer : timers)
            block.addTimers(ExportedTimer.newBuilder()
                    .setEntity(timer.entity())
                    .setName(timer.name())
                    .setRevision(timer.revision())
                    .setTimeMillis(timer.timeMillis())
                    .setCommand(timer.command()));
        new ProgressWriter(target).store(block.build());
    }
}
