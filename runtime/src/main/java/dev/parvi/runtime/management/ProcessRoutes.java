package dev.parvi.runtime.management;

import dev.parvi.core.positions.Positions;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.ProcessInfo.Status;
import dev.parvi.protobuf.ProcessesView;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.consumers.ProcessAdmin;
import java.time.Instant;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The routes of the management port that list, retry and end processes. */
public final class ProcessRoutes {
    private static final long AGE_SECONDS_MAX = 1_000_000_000;

    private final ProcessAdmin processes;

    public ProcessRoutes(ProcessAdmin processes) {
        this.processes = processes;
    }

    public void addTo(ManagementServer server) {
        server.onSlow(
                        "GET",
                        "/processes",
                        request -> ExplainRoutes.json(ProcessesView.newBuilder().addAllTypes(processes.types())))
                .onSlow("GET", "/processes/*", request -> ofType(request.rest(), () -> list(request)))
                .onSlow(
                        "GET",
                        "/process/**",
                        request -> ofType(
                                request.entityType(),
                                () -> ExplainRoutes.json(processes.one(request.entityType(), idOf(request)))))
                .onSlow(
                        "POST",
                        "/cancel/**",
                        request -> ofType(request.entityType(), () -> act(request, processes::cancel)))
                .onSlow(
                        "POST",
                        "/abandon/**",
                        request -> ofType(request.entityType(), () -> act(request, processes::abandon)))
                .onSlow("POST", "/settle/**", request -> ofType(request.entityType(), () -> settle(request)))
                .onSlow(
                        "POST",
                        "/retry/**",
                        request -> ofType(request.entityType(), () -> resolve(request, Positions.Resolution.RETRY)))
                .onSlow(
                        "POST",
                        "/force/**",
                        request -> ofType(request.entityType(), () -> resolve(request, Positions.Resolution.FORCE)));
    }

    private Answer list(Request request) {
        var wanted = request.query().getOrDefault("status", "running").toUpperCase(Locale.ROOT);
        var age = request.number("age", 0, AGE_SECONDS_MAX);
        // Another node's clock may be ahead.
        var before = Instant.now().minusSeconds(age == 0 ? -AGE_SECONDS_MAX : age);
        var cursor = request.query().getOrDefault("cursor", "");
        if (wanted.equals("UNSETTLED"))
            return ExplainRoutes.json(processes.listUnsettled(request.rest(), before, cursor));
        var status = Stream.of(Status.RUNNING, Status.COMPLETED, Status.REJECTED, Status.CANCELLED)
                .filter(each -> each.name().equals(wanted))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "status must be running, completed, rejected, cancelled or unsettled"));
        return ExplainRoutes.json(processes.list(request.rest(), status, before, cursor));
    }

    private static String idOf(Request request) {
        if (request.entityId().isEmpty())
            throw new IllegalArgumentException("a process is given by type and id, such as wire/w1");
        return request.entityId();
    }

    private Answer resolve(Request request, Positions.Resolution resolution) {
        return act(request, (type, id) -> {
            if (!processes.resolve(type, id, resolution))
                throw Rejection.of(Rejection.Code.FAILED_PRECONDITION, "the process is not held");
            processes.allowRetry(new EntityName(type, id).text());
        });
    }

    private Answer settle(Request request) {
        var count = (int) request.number("count", 0, Integer.MAX_VALUE);
        return act(request, (type, id) -> processes.settle(type, id, count));
    }

    private static Answer act(Request request, BiConsumer<String, String> action) {
        action.accept(request.entityType(), idOf(request));
        return Answer.json(200, json -> json.writeStringField("id", request.entityId()));
    }

    private Answer ofType(String type, Supplier<Answer> work) {
        if (!processes.types().contains(type))
            return Answer.problem(
                    404,
                    "unknown-entity-type",
                    "There is no process \"" + type + "\"; this node has "
                            + (processes.types().isEmpty() ? "none" : String.join(", ", processes.types())) + ".");
        try {
            return HistoryRoutes.reading(work);
        } catch (Rejection rejection) {
            return Answer.problem(409, "rejected", NodeSettings.sentence(rejection.message()));
        } catch (OutcomeUnknown unknown) {
            return Answer.problem(504, "outcome-unknown", NodeSettings.sentence(unknown.reason()));
        }
    }
}
