package dev.parvi.runtime.management;

import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.Topics;
import dev.parvi.runtime.consumers.Timelines;
import dev.parvi.runtime.consumers.Timetable;
import java.util.List;
import java.util.function.Supplier;

/** The routes of the management port for what follows from events: timelines, scheduled commands, and the topics of Kafka. */
public final class TimelineRoutes {
    private static final int SCHEDULED = 100;
    private static final int SCHEDULED_MAX = 1_000;

    private final List<String> types;
    private final List<String> consumers;
    private final Timelines timelines;
    private final Timetable timetable;
    private final Supplier<Topics> topics;

    public TimelineRoutes(NodeComponents node, List<EventConsumer<?>> consumers, Supplier<Topics> topics) {
        this.types = node.shownTypes();
        this.consumers = consumers.stream().map(EventConsumer::name).toList();
        this.timelines = new Timelines(consumers, node.store(), System::nanoTime);
        this.timetable = new Timetable(consumers, node.store());
        this.topics = topics;
    }

    public void addTo(ManagementServer server) {
        server.onSlow(
                        "GET",
                        "/timeline/**",
                        request -> Answer.refusal(request, types)
                                .orElseGet(() -> HistoryRoutes.reading(() -> timeline(request))))
                .onSlow("GET", "/scheduled", request -> HistoryRoutes.reading(() -> scheduled(request)))
                .on("GET", "/topics", () -> ExplainRoutes.json(topics.get()));
    }

    private Answer timeline(Request request) {
        var entity = new EntityName(request.entityType(), request.entityId()).text();
        var revision = request.number("revision", 0, Long.MAX_VALUE);
        return timelines
                .of(entity, revision)
                .map(ExplainRoutes::json)
                .orElseGet(() -> Answer.problem(
                        404,
                        "unknown-event",
                        entity
                                + (revision == 0
                                        ? " has no events."
                                        : " has no event " + revision + ", or it was purged.")));
    }

    private Answer scheduled(Request request) {
        var max = (int) request.number("max", SCHEDULED, SCHEDULED_MAX);
        var consumer = request.query().getOrDefault("consumer", "");
        if (!consumer.isEmpty() && !consumers.contains(consumer))
            return Answer.problem(404, "unknown-consumer", "There is no consumer \"" + consumer + "\".");
        return ExplainRoutes.json(timetable.earliest(name -> consumer.isEmpty() || name.equals(consumer), max));
    }
}
