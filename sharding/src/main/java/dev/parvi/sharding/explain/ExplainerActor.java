package dev.parvi.sharding.explain;

import dev.parvi.core.time.Clocks;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.Condition;
import dev.parvi.protobuf.EntityAsk;
import dev.parvi.protobuf.FailingTask;
import dev.parvi.protobuf.NodeName;
import dev.parvi.protobuf.NodeRisks;
import dev.parvi.protobuf.NodeTop;
import dev.parvi.protobuf.NodeView;
import dev.parvi.protobuf.TopAsk;
import dev.parvi.protobuf.TypeShards;
import dev.parvi.tasks.BackgroundTask;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.pattern.Patterns;
import scala.concurrent.ExecutionContext;
import scala.util.Try;

/** Answers diagnostic requests for one node. */
final class ExplainerActor extends AbstractActor {
    private static final int TASKS_MAX = 20;
    /**
     * The time limit for the reply of a shard region. It must be shorter than the time that other nodes wait for the reply of this actor.
     */
    private static final Duration SHARDS_MAX = Duration.ofSeconds(1);

    private final Explainer.LocalEntities here;
    private final NodeName self;
    private final Supplier<CompletableFuture<NodeRisks>> risks;
    private final Supplier<List<Condition>> conditions;

    private ExplainerActor(
            Explainer.LocalEntities here,
            NodeName self,
            Supplier<CompletableFuture<NodeRisks>> risks,
            Supplier<List<Condition>> conditions) {
        this.risks = risks;
        this.conditions = conditions;
        this.here = here;
        this.self = self;
    }

    static Props props(
            Explainer.LocalEntities here,
            NodeName self,
            Supplier<CompletableFuture<NodeRisks>> risks,
            Supplier<List<Condition>> conditions) {
        return Props.create(ExplainerActor.class, () -> new ExplainerActor(here, self, risks, conditions));
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(EntityAsk.class, this::onAsk)
                .match(TopAsk.class, this::onTopAsk)
                .build();
    }

    private void onAsk(EntityAsk ask) {
        var asker = getSender();
        var answerer = getSelf();
        var view = view(ask);
        var region = here.region(ask.getEntityType());
        if (region == null || view.hasLive()) {
            asker.tell(view.setRunsShard(view.hasLive()).build(), answerer);
            return;
        }
        var shard = here.shard(ask.getEntityId());
        onStats(region, stats -> {
            view.setRunsShard(names(stats, shard)).setShardsUnknown(stats.isFailure());
            asker.tell(view.build(), answerer);
        });
    }

    private void onTopAsk(TopAsk ask) {
        var asker = getSender();
        var answerer = getSelf();
        if (ask.getWithConditions()) {
            asker.tell(
                    NodeTop.newBuilder()
                            .setNode(self)
                            .addAllConditions(conditions.get())
                            .build(),
                    answerer);
            return;
        }
        if (ask.getWithRisks()) {
            risks.get()
                    .thenAccept(own -> asker.tell(
                            NodeTop.newBuilder().setNode(self).setRisks(own).build(), answerer));
            return;
        }
        var top = top(ask.getMax());
        var asked = ask.getShardsOfList().stream().map(this::shards).toList();
        CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new)).thenRun(() -> {
            asked.forEach(ofType -> top.addShards(ofType.join()));
            asker.tell(top.build(), answerer);
        });
    }

    /** Returns the shards of a type on this node. The future never fails. */
    private CompletableFuture<TypeShards> shards(String type) {
        var known = new CompletableFuture<TypeShards>();
        var ofType = TypeShards.newBuilder().setEntityType(type);
        var region = here.region(type);
        if (region == null) known.complete(ofType.build());
        else onStats(region, stats -> known.complete(withStats(ofType, stats)));
        return known;
    }

    private static TypeShards withStats(TypeShards.Builder ofType, Try<Object> answer) {
        if (answer.isFailure() || !(answer.get() instanceof ShardRegion.ShardRegionStats stats))
            return ofType.setUnknown(true).build();
        stats.getFailed().forEach(shard -> ofType.putEntities(shard, 0));
        stats.getStats().forEach((shard, entities) -> ofType.putEntities(shard, (Integer) entities));
        return ofType.build();
    }

    private static void onStats(ActorRef region, Consumer<Try<Object>> onResult) {
        Patterns.ask(region, ShardRegion.getRegionStatsInstance(), SHARDS_MAX.toMillis())
                .onComplete(
                        stats -> {
                            onResult.accept(stats);
                            return Done.done();
                        },
                        ExecutionContext.parasitic$.MODULE$);
    }

    private NodeView.Builder view(EntityAsk ask) {
        var name = new EntityName(ask.getEntityType(), ask.getEntityId()).text();
        var view = NodeView.newBuilder().setNode(self).addAllFailures(here.failures(name));
        var live = here.live(name, Clocks.SYSTEM.now());
        if (live != null) view.setLive(live.setOutcomesMax(here.outcomesMax()));
        var quarantined = here.quarantined(name);
        if (quarantined != null) view.setQuarantined(Explainer.shortened(quarantined));
        return view;
    }

    /** Returns whether the statistics contain the shard. A shard that did not reply to its region is on this node as well. */
    private static boolean names(Try<Object> answer, String shard) {
        return answer.isSuccess()
                && answer.get() instanceof ShardRegion.ShardRegionStats stats
                && (stats.getStats().containsKey(shard) || stats.getFailed().contains(shard));
    }

    /** Held events are left out, because the list of consumers shows them. */
    private static List<FailingTask> failingTasks() {
        return BackgroundTask.failing().stream()
                .filter(task -> !task.name().startsWith("held/"))
                .limit(TASKS_MAX)
                .map(task -> FailingTask.newBuilder()
                        .setTask(task.name())
                        .setSeconds((int) task.failingFor().toSeconds())
                        .setReason(task.reason())
                        .build())
                .toList();
    }

    private NodeTop.Builder top(int max) {
        var now = System.nanoTime();
        var sample = here.recentCommands(now);
        var commands = sample.commands().size();
        return NodeTop.newBuilder()
                .setNode(self)
                .setLiveEntities(here.liveEntities())
                .setCommandsPerSecond(sample.perSecond(commands))
                .setSample(commands)
                .addAllFailingTasks(failingTasks())
                .addAllEntities(TimeSums.rows(sample, name -> name, self.getManagement(), now, max))
                .addAllTypes(TimeSums.rows(sample, ExplainerActor::type, "", now, Integer.MAX_VALUE));
    }

    private static String type(String entity) {
        return EntityName.parse(entity).type();
    }
}
