package dev.parvi.runtime.management;

import dev.parvi.core.conditions.ConditionKind;
import dev.parvi.core.positions.Positions.Resolution;
import dev.parvi.core.removal.Purger;
import dev.parvi.runtime.consumers.ConsumerAdmin;
import dev.parvi.runtime.consumers.ProcessAdmin;
import dev.parvi.runtime.consumers.RecentFailures;

/** The routes of the management port for consumers. Any node can answer them, because the positions are in the store. */
public final class ConsumerRoutes {
    private final ConsumerAdmin consumers;
    private final ProcessAdmin processes;
    private final RecentFailures failures;

    public ConsumerRoutes(ConsumerAdmin consumers, ProcessAdmin processes, RecentFailures failures) {
        this.failures = failures;
        this.processes = processes;
        this.consumers = consumers;
    }

    public void addTo(ManagementServer server) {
        server.onSlow("GET", "/consumers", request -> ExplainRoutes.json(consumers.view()))
                .onSlow("GET", "/consumers/**", this::view)
                .onSlow("POST", "/consumers/retry/**", request -> resolve(request, 0, Resolution.RETRY))
                .onSlow(
                        "POST",
                        "/consumers/skip/**",
                        request -> HistoryRoutes.reading(() -> resolveRevision(request, Resolution.SKIP)))
                .onSlow("POST", "/consumers/force/**", request -> resolveRevision(request, Resolution.FORCE))
                .onSlow("POST", "/consumers/reset/*", this::reset);
    }

    private Answer view(Request request) {
        return consumers.view(request.rest()).map(ExplainRoutes::json).orElseGet(() -> unknown(request.rest()));
    }

    /** Needs the revision, so that a repeated request does not affect the next event too. */
    private Answer resolveRevision(Request request, Resolution resolution) {
        var revision = request.query().getOrDefault("revision", "");
        if (!revision.matches("[1-9][0-9]{0,17}"))
            return Answer.problem(
                    400, "invalid-revision", "Add ?revision= with the revision that GET /consumers shows.");
        return resolve(request, Long.parseLong(revision), resolution);
    }

    private Answer resolve(Request request, long revision, Resolution resolution) {
        var consumer = request.entityType();
        var entity = request.entityId();
        if (!consumers.names().contains(consumer)) return unknown(consumer);
        if (resolution == Resolution.SKIP && Purger.isName(consumer)) return unskippable();
        if (resolution == Resolution.SKIP && consumers.isProcess(consumer)) return endless();
        var isSkip = resolution == Resolution.SKIP;
        var isHeld = isSkip
                ? consumers.skip(consumer, entity, revision)
                : consumers.resolve(consumer, entity, revision, resolution);
        if (isHeld && isSkip)
            failures.onGivenUp(
                    ConditionKind.EVENT_SKIPPED,
                    consumer,
                    entity,
                    "Event " + revision + " of " + entity + " was skipped.");
        if (isHeld && consumers.isProcess(consumer)) processes.allowRetry(entity);
        return isHeld
                ? Answer.json(200, json -> json.writeStringField("entity", entity))
                : Answer.problem(
                        404,
                        "not-held",
                        "No such event of \"" + entity + "\" has failed in the consumer \"" + consumer + "\".");
    }

    private Answer reset(Request request) {
        var consumer = request.rest();
        var position = request.bodyText().strip();
        if (!consumers.names().contains(consumer)) return unknown(consumer);
        if (!position.equals("first") && !position.equals("end"))
            return Answer.problem(
                    400, "invalid-position", "The position must be first or end, but is \"" + position + "\".");
        if (position.equals("end") && Purger.isName(consumer)) return unskippable();
        if (position.equals("end") && consumers.isProcess(consumer)) return endless();
        consumers.reset(consumer, position.equals("end"));
        return Answer.json(200, json -> json.writeStringField("position", position));
    }

    private static Answer endless() {
        return Answer.problem(
                400,
                "process-not-skipped",
                "A process whose event is skipped would never end. Correct its code, or end it with parvi processes TYPE/ID --abandon.");
    }

    private static Answer unskippable() {
        return Answer.problem(
                400,
                "purge-not-skipped",
                "A purge cannot be skipped, because the deleted data would stay for good. Use --force to purge now.");
    }

    private Answer unknown(String consumer) {
        if (consumers.absent().stream().anyMatch(each -> each.getName().equals(consumer)))
            return Answer.problem(
                    404,
                    "unknown-consumer",
                    "No node runs the consumer \"" + consumer + "\". " + ConsumerAdmin.REMEDY_FOR_ABSENT);
        var names =
                consumers.names().stream().filter(name -> !Purger.isName(name)).toList();
        return Answer.problem(
                404,
                "unknown-consumer",
                "There is no consumer \"" + consumer + "\"; this node has "
                        + (names.isEmpty() ? "none" : String.join(", ", names)) + ".");
    }
}
