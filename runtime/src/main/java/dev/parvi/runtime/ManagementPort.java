package dev.parvi.runtime;

import dev.parvi.http.signin.SignIn;
import dev.parvi.persistence.pekko.EventStoreExtension;
import dev.parvi.protobuf.NodeName;
import dev.parvi.runtime.conditions.ConditionWatch;
import dev.parvi.runtime.config.Build;
import dev.parvi.runtime.config.Hosting;
import dev.parvi.runtime.config.Ports;
import dev.parvi.runtime.console.Console;
import dev.parvi.runtime.console.ConsoleSettings;
import dev.parvi.runtime.consumers.ConsumerAdmin;
import dev.parvi.runtime.consumers.ConsumerLag;
import dev.parvi.runtime.consumers.ProcessAdmin;
import dev.parvi.runtime.consumers.Timelines;
import dev.parvi.runtime.consumers.WorkConditions;
import dev.parvi.runtime.health.Liveness;
import dev.parvi.runtime.health.Readiness;
import dev.parvi.runtime.management.ConsumerRoutes;
import dev.parvi.runtime.management.DeletionRoutes;
import dev.parvi.runtime.management.ExplainRoutes;
import dev.parvi.runtime.management.HistoryRoutes;
import dev.parvi.runtime.management.LimitRoutes;
import dev.parvi.runtime.management.ManagementRoutes;
import dev.parvi.runtime.management.ManagementServer;
import dev.parvi.runtime.management.NodeComponents;
import dev.parvi.runtime.management.ProcessRoutes;
import dev.parvi.runtime.management.QuarantineRoutes;
import dev.parvi.runtime.management.RetentionRoutes;
import dev.parvi.runtime.management.TimelineRoutes;
import dev.parvi.runtime.risks.RiskWatch;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pekko.cluster.Cluster;

/** Opens the management port, and assembles its routes as soon as the components of the node exist. */
final class ManagementPort {
    private ManagementPort() {}

    /** Binds the port. If the node may wait for its store, health checks are answered from now on. */
    static ManagementServer open(AllSettings all, Hosting hosting, SignIn signIn, NodeTermination termination) {
        if (!hosting.isEmbedded()) ManagementServer.limitSlowClients();
        var server = ManagementRoutes.bind(all.node(), signIn);
        termination.thenRun(server::close);
        if (hosting.servesOperators() && !all.persistence().giveUpAfter().isZero())
            ManagementRoutes.answerWithoutStore(server);
        return server;
    }

    /** The regular work behind the routes, which the caller starts. */
    record Watches(RiskWatch risks, ConditionWatch conditions, ConsumerLag lag) {}

    static Watches serve(
            NodeComponents node,
            ServedCode code,
            ConsumerAdmin positions,
            ProcessAdmin processes,
            Readiness readiness,
            Liveness liveness,
            AllSettings all) {
        var server = node.management();
        var self = NodeName.newBuilder()
                .setName(node.settings().name())
                .setAddress(Cluster.get(node.system()).selfMember().address().toString())
                .setManagement(node.managementUrlForNodes())
                .build();
        // The watch of conditions needs the risks, and both answer other nodes through one actor.
        var created = new CompletableFuture<ConditionWatch>();
        var risks = new RiskWatch(
                node,
                self,
                all.http(),
                all.risks(),
                code.types(),
                positions,
                code.connectors()::risks,
                () -> created.join().ofThisNode());
        var lag = new ConsumerLag(Cluster.get(node.system()), positions, processes);
        var work = new WorkConditions(code.consumers(), node.store(), positions, processes, node.failures());
        var conditions = new ConditionWatch(node, readiness, risks, work, lag);
        created.complete(conditions);
        new ManagementRoutes(node, readiness, liveness, risks::open, conditions).addTo(server);
        if (node.hosting().servesOperators()) {
            var snapshots = EventStoreExtension.of(node.system()).snapshots();
            var timelines = new Timelines(code.consumers(), node.store(), System::nanoTime);
            new ExplainRoutes(node, risks.explainer(), positions, processes, timelines, conditions, code.types())
                    .addTo(server);
            server.onSlow("GET", "/risks", request -> ExplainRoutes.json(risks.test()));
            Supplier<String> obstacle = () -> RetentionTask.obstacle(node, RetentionTask.isRestored(node.store()));
            new RetentionRoutes(node.store(), code.types(), obstacle).addTo(server);
            new HistoryRoutes(code.entities(), node.store(), snapshots).addTo(server);
            new DeletionRoutes(code.entities(), node, snapshots).addTo(server);
            new ConsumerRoutes(positions, processes, node.failures()).addTo(server);
            new ProcessRoutes(processes).addTo(server);
            new LimitRoutes(node.limits()).addTo(server);
            new QuarantineRoutes(node.inStore()).addTo(server);
            new TimelineRoutes(node, code.consumers(), code.connectors()::topics).addTo(server);
            console(node, all.console()).addTo(server);
        }
        server.start();
        return new Watches(risks, conditions, lag);
    }

    private static Console console(NodeComponents node, ConsoleSettings settings) {
        var port = node.clients().port();
        if (port == null) return new Console(settings, Build.version());
        var clientUrl = URI.create(Ports.url(port.tls().scheme(), port.address(), "127.0.0.1"));
        return new Console(settings, Build.version(), clientUrl, port.tls());
    }
}
