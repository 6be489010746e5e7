package dev.parvi.runtime.management;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.parvi.core.conditions.Conditions;
import dev.parvi.http.signin.SignIn;
import dev.parvi.metrics.MetricsPage;
import dev.parvi.protobuf.ConditionList;
import dev.parvi.protobuf.Risk;
import dev.parvi.runtime.config.Build;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.NodeSetup;
import dev.parvi.runtime.config.Ports;
import dev.parvi.runtime.health.Liveness;
import dev.parvi.runtime.health.Readiness;
import dev.parvi.tasks.BackgroundTask;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;

/** The routes of the management port. */
public final class ManagementRoutes {
    /** The format that Prometheus expects if its request specifies none. */
    private static final String METRICS = "text/plain; version=0.0.4; charset=utf-8";

    private final NodeComponents node;
    private final ActorSystem system;
    private final Readiness readiness;
    private final Liveness liveness;
    private final Supplier<List<Risk>> risks;
    private final ConditionSource conditions;

    /** Binds the management port. Requests are answered after the server has been started. */
    public static ManagementServer bind(NodeSettings settings, SignIn signIn) {
        var host = settings.managementHost();
        var port = settings.managementPort();
        Ports.requireFree(host, port, "parvi.node.management");
        try {
            return ManagementServer.bind(host, port, settings.managementNames(), settings.managementTls(), signIn);
        } catch (IOException e) {
            throw Ports.inUse(host, port, "parvi.node.management");
        }
    }

    /** Answers health checks while the node does not exist yet, because its store cannot be used. */
    public static void answerWithoutStore(ManagementServer server) {
        server.on("GET", "/ready", () -> notReady("the node starts and waits for its store; its log says why"))
                .on("GET", "/alive", ManagementRoutes::isAlive)
                .start();
    }

    public ManagementRoutes(
            NodeComponents node,
            Readiness readiness,
            Liveness liveness,
            Supplier<List<Risk>> risks,
            ConditionSource conditions) {
        this.risks = risks;
        this.conditions = conditions;
        this.node = node;
        this.system = node.system();
        this.readiness = readiness;
        this.liveness = liveness;
    }

    public void addTo(ManagementServer server) {
        server.on("GET", "/bootstrap/seed-nodes", this::seedNodes);
        if (!node.hosting().servesOperators()) return;
        if (!node.hosting().isEmbedded()) LogLevels.addTo(server);
        server.on("GET", "/ready", this::ready)
                .on("GET", "/alive", () -> alive(liveness))
                .on("GET", "/status", this::status)
                .onSlow("GET", "/conditions", request -> HistoryRoutes.reading(() -> currentConditions(request)))
                .on("GET", "/metrics", () -> metrics(node.metrics()))
                .on("POST", "/drain", this::drain);
    }

    private Answer ready() {
        var verdict = readiness.check();
        if (!verdict.isReady()) return notReady(verdict.reason());
        return Answer.json(200, json -> {
            json.writeBooleanField("ready", true);
            json.writeStringField("http", node.clientUrl());
        });
    }

    static Answer metrics(MetricsPage page) {
        return Answer.text(200, METRICS, page.text());
    }

    static Answer notReady(String reason) {
        return Answer.problem(503, "not-ready", "Not ready: " + reason + ".");
    }

    static Answer alive(Liveness liveness) {
        return liveness.problem()
                .map(problem -> Answer.problem(503, "not-alive", "Restart this node: " + problem + "."))
                .orElseGet(ManagementRoutes::isAlive);
    }

    private static Answer isAlive() {
        return Answer.json(200, json -> json.writeBooleanField("alive", true));
    }

    private Answer drain() {
        node.drain();
        return draining();
    }

    static Answer draining() {
        return Answer.json(202, json -> json.writeBooleanField("draining", true));
    }

    private Answer currentConditions(Request request) {
        var nodes = (int) request.number("nodes", 0, Integer.MAX_VALUE);
        conditions.update();
        var all = conditions.latest(nodes);
        return ExplainRoutes.json(ConditionList.newBuilder()
                .addAllConditions(all)
                .setHealthy(all.stream().noneMatch(Conditions::isProblem)));
    }

    private Answer status() {
        return Answer.json(200, json -> {
            writeProcess(json, node.settings());
            json.writeStringField("http", node.clientUrl());
            json.writeStringField("management", node.managementUrl());
            json.writeStringField("cluster", NodeSetup.of(system).founder().cluster());
            writeMembers(json);
            writeConditions(json);
            writeRisks(json);
            writeFailingTasks(json);
            json.writeArrayFieldStart("types");
            for (var type : node.shownTypes()) json.writeString(type);
            json.writeEndArray();
            writeUnserved(json);
            writeEntities(json);
            writeClients(json);
            writeStore(json);
            writeBackup(json);
        });
    }

    static void writeProcess(JsonGenerator json, NodeSettings settings) throws IOException {
        json.writeStringField("node", settings.name());
        json.writeStringField("service", settings.service().name());
        json.writeStringField("serviceVersion", settings.service().version());
        json.writeStringField("version", Build.version());
        json.writeStringField("commit", Build.commit());
        json.writeNumberField("pid", ProcessHandle.current().pid());
    }

    private void writeConditions(JsonGenerator json) throws IOException {
        var all = conditions.latest(0);
        json.writeArrayFieldStart("conditions");
        for (var condition : all) json.writeRawValue(ExplainRoutes.JSON.print(condition));
        json.writeEndArray();
        json.writeArrayFieldStart("findings");
        for (var finding : Conditions.findingsOf(all)) {
            json.writeStartObject();
            json.writeStringField("code", finding.getCode());
            json.writeStringField("what", finding.getWhat());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private void writeRisks(JsonGenerator json) throws IOException {
        json.writeArrayFieldStart("risks");
        for (var risk : risks.get()) {
            json.writeStartObject();
            json.writeStringField("name", risk.getName());
            json.writeStringField("what", risk.getWhat());
            json.writeStringField("remedy", risk.getRemedy());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    static void writeFailingTasks(JsonGenerator json) throws IOException {
        json.writeArrayFieldStart("failingTasks");
        for (var task : BackgroundTask.failing()) {
            json.writeStartObject();
            json.writeStringField("task", task.name());
            json.writeNumberField("seconds", task.failingFor().toSeconds());
            json.writeStringField("reason", task.reason());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private void writeUnserved(JsonGenerator json) throws IOException {
        json.writeArrayFieldStart("unservedTypes");
        for (var type : node.unservedTypes().entrySet()) {
            json.writeStartObject();
            json.writeStringField("type", type.getKey());
            json.writeStringField("nearest", type.getValue());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private void writeClients(JsonGenerator json) throws IOException {
        json.writeObjectFieldStart("clients");
        for (var figure : node.clients().figures().toMap().entrySet())
            json.writeNumberField(figure.getKey(), figure.getValue());
        json.writeEndObject();
    }

    private void writeMembers(JsonGenerator json) throws IOException {
        var cluster = Cluster.get(system);
        var unreachable = cluster.state().getUnreachable();
        json.writeStringField("address", cluster.selfMember().address().toString());
        json.writeArrayFieldStart("members");
        for (Member member : oldestFirst(cluster)) {
            json.writeStartObject();
            json.writeStringField("address", member.address().toString());
            json.writeStringField("state", member.status().toString());
            json.writeBooleanField("reachable", !unreachable.contains(member));
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    /** Returns the members by age. The shard coordinators run on the oldest one. */
    private static List<Member> oldestFirst(Cluster cluster) {
        return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
                .sorted((one, other) -> Member.ageOrdering().compare(one, other))
                .toList();
    }

    private void writeEntities(JsonGenerator json) throws IOException {
        var counts = node.entities().counts();
        json.writeObjectFieldStart("entities");
        json.writeNumberField("live", counts.live());
        json.writeNumberField("recovered", counts.recovered());
        json.writeNumberField("unstored", counts.unstored());
        json.writeNumberField("quarantined", counts.quarantined());
        json.writeEndObject();
    }

    private void writeStore(JsonGenerator json) throws IOException {
        var stats = node.store().stats();
        json.writeObjectFieldStart("store");
        json.writeStringField("url", node.storeUrl());
        json.writeNumberField("appends", stats.appends());
        json.writeNumberField("events", stats.events());
        json.writeNumberField("commits", stats.commits());
        json.writeNumberField("fenced", stats.fenced());
        json.writeNumberField("failed", stats.failed());
        json.writeNumberField("queued", stats.queued());
        json.writeEndObject();
    }

    private void writeBackup(JsonGenerator json) throws IOException {
        var backup = node.backup();
        if (backup == null) return;
        json.writeObjectFieldStart("backup");
        json.writeStringField("to", backup.location());
        json.writeBooleanField("writtenHere", backup.isWrittenHere());
        var cut = backup.lastCut();
        if (cut.isPresent()) json.writeStringField("lastCut", cut.get().toString());
        json.writeEndObject();
    }

    /** Responds to the bootstrap of other nodes, in the format that Pekko expects. */
    private Answer seedNodes() {
        var cluster = Cluster.get(system);
        var unreachable = cluster.state().getUnreachable();
        var seeds = StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
                .filter(member -> !unreachable.contains(member) && isSeed(member.status()))
                .toList();
        return Answer.json(200, json -> {
            json.writeStringField("selfNode", cluster.selfMember().address().toString());
            json.writeArrayFieldStart("seedNodes");
            for (var member : seeds) {
                json.writeStartObject();
                json.writeStringField("node", member.address().toString());
                json.writeNumberField("nodeUid", member.uniqueAddress().longUid());
                json.writeStringField("status", member.status().toString());
                json.writeArrayFieldStart("roles");
                for (var role : member.getRoles()) json.writeString(role);
                json.writeEndArray();
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    private static boolean isSeed(MemberStatus status) {
        return status.equals(MemberStatus.up())
                || status.equals(MemberStatus.weaklyUp())
                || status.equals(MemberStatus.joining());
    }
}
