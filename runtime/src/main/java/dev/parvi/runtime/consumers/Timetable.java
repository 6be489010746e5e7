package dev.parvi.runtime.consumers;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.Timestamps;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.core.timers.CommandEnvelopes;
import dev.parvi.core.timers.Schedule.Timer;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.ScheduledCommand;
import dev.parvi.protobuf.ScheduledView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads the scheduled commands of all consumers from the store. */
public final class Timetable {
    private final List<EventConsumer<?>> consumers;
    private final EventStore store;

    public Timetable(List<EventConsumer<?>> consumers, EventStore store) {
        this.consumers = consumers;
        this.store = store;
    }

    /** Returns the commands that are due first, of the consumers with these names. */
    public ScheduledView earliest(Predicate<String> names, int max) {
        var all = new ArrayList<ScheduledCommand>();
        var hasMore = false;
        for (var consumer : consumers) {
            if (!names.test(consumer.name())) continue;
            var reads = ownersOf(consumer)
                    .map(owner -> store.timers().earliest(owner, max + 1))
                    .toList();
            for (var read : reads) {
                hasMore |= read.join().end() != null;
                for (var timer : read.join().timers())
                    all.add(view(consumer.name(), timer).toBuilder()
                            .setSource(timer.entity())
                            .build());
            }
        }
        all.sort(Comparator.comparing(ScheduledCommand::getTime, Timestamps.comparator()));
        return ScheduledView.newBuilder()
                .addAllCommands(all.subList(0, Math.min(max, all.size())))
                .setMore(hasMore || all.size() > max)
                .build();
    }

    private Stream<String> ownersOf(EventConsumer<?> consumer) {
        var logs = new StoreAdapter(store);
        return Workers.quarters().stream()
                .flatMap(quarter -> Positions.isDivided(new PositionLog(logs, consumer.name(), quarter)
                                .read()
                                .join())
                        ? Workers.partsOf(quarter).stream()
                        : Stream.of(quarter))
                .map(worker -> new PositionLog(logs, consumer.name(), worker).name());
    }

    static ScheduledCommand view(String consumer, Timer timer) {
        var view = ScheduledCommand.newBuilder().setConsumer(consumer);
        if (timer.name().equals(Timer.ALARM))
            return view.setTime(Timestamps.fromMillis(timer.timeMillis()))
                    .setEntity(timer.entity())
                    .setMethod(EntityType.ALARM)
                    .build();
        try {
            var command = CommandEnvelopes.in(timer);
            var times = CommandEnvelopes.timesOf(command);
            var first = Instant.ofEpochMilli(command.getNotBeforeMillis());
            // The timer has the time of the next attempt, which is later if one has failed.
            var due = times == null ? first : times.latest(first, Instant.ofEpochMilli(timer.timeMillis()));
            if (times != null)
                view.setRecurrence(command.getRecurrence().getCron() + " "
                        + command.getRecurrence().getZone());
            return view.setTime(Timestamps.fromMillis(due.toEpochMilli()))
                    .setEntity(new EntityName(command.getEntityType(), command.getEntityId()).text())
                    .setMethod(command.getMethod())
                    .build();
        } catch (InvalidProtocolBufferException unreadable) {
            return view.setTime(Timestamps.fromMillis(timer.timeMillis())).build();
        }
    }
}
