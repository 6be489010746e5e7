package dev.parvi.testkit.twins;

import dev.parvi.core.alarms.AlarmWorker;
import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.logs.LogPages;
import dev.parvi.core.memory.InMemoryStore;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.core.time.Moment;
import dev.parvi.core.timers.Schedule;
import dev.parvi.core.workers.Worker;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.AlarmProgress;
import dev.parvi.protobuf.ConsumerPosition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The workers of the alarm of seats in virtual time. The workers and the owners of entities can each run any release. */
final class AlarmBench implements WorkerHost, WorkerHost.Observer {
    static final String NAME = "seat.alarm";

    private static final long START_MILLIS =
            Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();
    /** An owner answers a worker after this time. */
    private static final long TICK_MILLIS = 50;

    /** Runs before each read of the events of a seat. */
    Runnable beforeReplay = () -> {};

    final DeliveryStore store = new StoreAdapter(new InMemoryStore() {
        @Override
        public CompletableFuture<Void> replay(
                String entity, long from, long to, long max, Consumer<StoredEvent> onEvent) {
            if (entity.startsWith("seat/")) beforeReplay.run();
            return super.replay(entity, from, to, max, onEvent);
        }
    });
    final Positions positions = new Positions(store);
    /** The calls of a client, which take no time. */
    final SeatClient seats =
            SeatClient.of(command -> CompletableFuture.completedFuture(decide(command.withDeadline(Instant.MAX))));

    private final Queue<Runnable> answers = new ArrayDeque<>();
    private List<Worker> workers = List.of();
    private Seat ofWorkers = new Seat();
    private Seat ofOwners = new Seat();
    private boolean ownersKnowAlarm = true;
    private long uptime;
    private boolean isWoken;

    void startWorkers(Seat release) {
        ofWorkers = release;
        var consumer = AlarmWorker.addedTo(List.of(), List.of(Seat.TYPE)).getFirst();
        workers = Workers.quarters().stream()
                .map(number -> new Worker(consumer, number, this))
                .toList();
        pass(Duration.ofSeconds(1));
    }

    void crashWorkers() {
        workers = List.of();
        answers.clear();
    }

    /** @param knowAlarm false for a release without the option, whose events say nothing about the alarm */
    void setOwners(Seat release, boolean knowAlarm) {
        ofOwners = release;
        ownersKnowAlarm = knowAlarm;
    }

    void pass(Duration time) {
        for (var end = uptime + time.toMillis(); uptime < end; uptime += TICK_MILLIS) {
            while (!answers.isEmpty()) answers.remove().run();
            var now = Moment.ofUptime(START_MILLIS + uptime, uptime);
            for (var worker : workers) do isWoken = false; while (worker.advance(now) <= uptime || isWoken);
        }
    }

    int expiries(String id) {
        return load(id).state().getExpiries();
    }

    List<Schedule.Timer> timers() {
        return Workers.quarters().stream()
                .flatMap(worker -> store
                        .schedule()
                        .due(new PositionLog(store, NAME, worker).name(), Long.MAX_VALUE, Integer.MAX_VALUE)
                        .join()
                        .stream())
                .toList();
    }

    List<AlarmProgress> progress() {
        return positions.allOf(NAME).join().stream()
                .map(ConsumerPosition::getAlarms)
                .toList();
    }

    private CommandPipeline<SeatState, SeatEvent> load(String id) {
        var pipeline = CommandPipeline.of(ofOwners, id, CommandPipeline.Limits.NO_OUTCOMES);
        if (ownersKnowAlarm) pipeline.useAlarmCode(AlarmWorker.codeOf(ofOwners));
        LogPages.scan(store, new EntityName("seat", id).text(), 1, Long.MAX_VALUE, entry -> {
                    pipeline.replay(entry.event(), entry.revision());
                    return true;
                })
                .join();
        return pipeline;
    }

    private CommandOutcome decide(EntityCommand command) {
        var pipeline = load(command.id());
        var before = pipeline.revision();
        return pipeline.decide(command, Instant.ofEpochMilli(START_MILLIS + uptime))
                .fold(CommandPipeline.Decision.Answer::outcome, append -> {
                    var events = append.events().stream()
                            .map(event -> ownersKnowAlarm
                                    ? event
                                    : event.toBuilder().clearAlarmMillis().build())
                            .toList();
                    store.append(command.entity(), before, events).join();
                    return append.outcome();
                });
    }

    @Override
    public EntityClient client() {
        return command -> {
            var answer = new CompletableFuture<CommandOutcome>();
            answers.add(() -> answer.complete(decide(command)));
            return answer;
        };
    }

    @Override
    public DeliveryStore store() {
        return store;
    }

    @Override
    public Entity<?, ?> entity(String type) {
        return ofWorkers;
    }

    @Override
    public List<String> consumers() {
        return List.of(NAME);
    }

    @Override
    public int idBytesMax() {
        return 512;
    }

    @Override
    public int deliveriesMax() {
        return 16;
    }

    @Override
    public Runnable run(Runnable code) {
        code.run();
        return () -> {};
    }

    @Override
    public void wake() {
        isWoken = true;
    }

    @Override
    public void onBlocked(Part part, String sentence) {
        throw new AssertionError(sentence);
    }

    @Override
    public Observer observer() {
        return this;
    }
}
