package dev.parvi.sharding.explain;

import com.google.protobuf.Message;
import dev.parvi.core.time.Moment;
import dev.parvi.protobuf.Condition;
import dev.parvi.protobuf.EntityAsk;
import dev.parvi.protobuf.Explanation;
import dev.parvi.protobuf.ExplanationOrBuilder;
import dev.parvi.protobuf.Failure;
import dev.parvi.protobuf.LiveView;
import dev.parvi.protobuf.NodeName;
import dev.parvi.protobuf.NodeRisks;
import dev.parvi.protobuf.NodeShards;
import dev.parvi.protobuf.NodeTop;
import dev.parvi.protobuf.NodeView;
import dev.parvi.protobuf.Shards;
import dev.parvi.protobuf.Top;
import dev.parvi.protobuf.TopAsk;
import dev.parvi.sharding.allocation.Seniority;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.RootActorPath;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.pattern.Patterns;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;

/**
 * Collects diagnostic data about an entity, or about the load, from all nodes. It does not need the shard coordinator, loads no entity, and
 * lists the nodes that do not reply.
 */
public final class Explainer {
    static final String ACTOR = "parvi-explainer";
    /**
     * The time limit for the reply of a node. A healthy node replies in milliseconds, or in a second if it asks its shards and they are
     * busy.
     */
    private static final Duration ANSWER_MAX = Duration.ofSeconds(2);

    /** The maximum number of shards in one reply. Each takes a dozen bytes, and an older node sends no more than 256 KiB. */
    private static final int SHARDS_PER_ANSWER = 10_000;

    private static final int TEXT_LENGTH_MAX = 2_000;

    private final ActorSystem system;
    private final LocalEntities here;

    private Explainer(ActorSystem system, LocalEntities here) {
        this.system = system;
        this.here = here;
    }

    /** Starts to answer the requests of other nodes. */
    public static Explainer start(
            ActorSystem system,
            LocalEntities here,
            NodeName self,
            Supplier<CompletableFuture<NodeRisks>> risks,
            Supplier<List<Condition>> conditions) {
        system.actorOf(ExplainerActor.props(here, self, risks, conditions), ACTOR);
        return new Explainer(system, here);
    }

    /**
     * Collects what the nodes know about an entity, without reading the store. Completes within seconds and never fails.
     *
     * @return the explanation, to which the caller adds the data of the store before it calls {@link #diagnose}
     */
    public CompletableFuture<Explanation.Builder> explain(String type, String id) {
        var cluster = Cluster.get(system);
        var ask = EntityAsk.newBuilder().setEntityType(type).setEntityId(id).build();
        return askAll(ask, NodeView.class).thenApply(all -> {
            var explanation = Explanation.newBuilder()
                    .setEntityType(type)
                    .setEntityId(id)
                    .setShard(here.shard(id))
                    .setShards(here.shards())
                    .setCoordinator(oldest(cluster))
                    .addAllSilent(all.silent());
            cluster.state().getUnreachable().forEach(member -> explanation.addUnreachable(text(member)));
            all.answers().stream().filter(Explainer::hasData).forEach(explanation::addNodes);
            return explanation;
        });
    }

    /** Returns the conditions that follow from the collected data of an entity. */
    public static List<Condition> diagnose(ExplanationOrBuilder known) {
        return Diagnosis.of(known);
    }

    /** Returns the busiest entities, up to {@code max}, and the load of all entity types. Completes within seconds and never fails. */
    public CompletableFuture<Top> top(int max) {
        return askAll(TopAsk.newBuilder().setMax(max).build(), NodeTop.class).thenApply(all -> {
            var top = Top.newBuilder().addAllNodes(all.answers()).addAllSilent(all.silent());
            all.answers().stream()
                    .flatMap(node -> node.getEntitiesList().stream())
                    .sorted(TimeSums.BUSIEST_FIRST)
                    .limit(max)
                    .forEach(top::addEntities);
            var types = all.answers().stream()
                    .flatMap(node -> node.getTypesList().stream())
                    .toList();
            return top.addAllTypes(TimeSums.merged(types)).build();
        });
    }

    /** Returns the nodes with their risks. Completes within seconds and never fails. */
    public CompletableFuture<Top> risks() {
        return answersTo(TopAsk.newBuilder().setWithRisks(true).build());
    }

    /** Returns the nodes with the conditions that only they can see. Completes within seconds and never fails. */
    public CompletableFuture<Top> conditions() {
        return answersTo(TopAsk.newBuilder().setWithConditions(true).build());
    }

    private CompletableFuture<Top> answersTo(TopAsk ask) {
        return askAll(ask, NodeTop.class)
                .thenApply(all -> Top.newBuilder()
                        .addAllNodes(all.answers())
                        .addAllSilent(all.silent())
                        .build());
    }

    /** Returns the locations of the shards of these types. Completes within seconds and never fails. */
    public CompletableFuture<Shards> shards(List<String> types) {
        var typesPerAnswer = Math.max(1, SHARDS_PER_ANSWER / here.shards());
        var answers = new ArrayList<CompletableFuture<All<NodeTop>>>();
        for (var from = 0; from < types.size(); from += typesPerAnswer) {
            var some = types.subList(from, Math.min(from + typesPerAnswer, types.size()));
            answers.add(askAll(TopAsk.newBuilder().addAllShardsOf(some).build(), NodeTop.class));
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(done ->
                        merged(answers.stream().map(CompletableFuture::join).toList()));
    }

    private Shards merged(List<All<NodeTop>> answers) {
        var nodes = new LinkedHashMap<NodeName, NodeShards.Builder>();
        var silent = new TreeSet<String>();
        for (var all : answers) {
            silent.addAll(all.silent());
            for (var node : all.answers())
                if (node.getShardsCount() > 0)
                    nodes.computeIfAbsent(
                                    node.getNode(),
                                    name -> NodeShards.newBuilder().setNode(name))
                            .addAllTypes(node.getShardsList());
        }
        var shards = Shards.newBuilder().setShards(here.shards()).addAllSilent(silent);
        nodes.values().forEach(shards::addNodes);
        return shards.build();
    }

    /** Truncates a message of the store or of an author, which may have any length. */
    public static String shortened(String text) {
        return text.substring(0, Math.min(text.length(), TEXT_LENGTH_MAX));
    }

    private static boolean hasData(NodeView view) {
        return view.getRunsShard()
                || view.getShardsUnknown()
                || view.hasLive()
                || !view.getQuarantined().isEmpty()
                || view.getFailuresCount() > 0;
    }

    private <T extends Message> CompletableFuture<All<T>> askAll(Message ask, Class<T> answer) {
        var asked = new TreeMap<String, CompletableFuture<Optional<T>>>();
        for (var member : Cluster.get(system).state().getMembers())
            asked.put(text(member), ask(member.address(), ask, answer));
        return CompletableFuture.allOf(asked.values().toArray(CompletableFuture[]::new))
                .thenApply(done -> All.of(asked));
    }

    private <T extends Message> CompletableFuture<Optional<T>> ask(Address node, Message ask, Class<T> answer) {
        var answered = new CompletableFuture<Optional<T>>();
        var explainer =
                system.actorSelection(new RootActorPath(node, "/").child("user").child(ACTOR));
        Patterns.ask(explainer, ask, ANSWER_MAX.toMillis())
                .onComplete(
                        result -> {
                            answered.complete(
                                    result.isSuccess() && answer.isInstance(result.get())
                                            ? Optional.of(answer.cast(result.get()))
                                            : Optional.empty());
                            return Done.done();
                        },
                        ExecutionContext.parasitic$.MODULE$);
        return answered;
    }

    private static String oldest(Cluster cluster) {
        return Seniority.order(cluster).findFirst().map(Explainer::text).orElse("");
    }

    private static String text(Member member) {
        return member.address().toString();
    }

    private record All<T>(List<T> answers, List<String> silent) {
        static <T> All<T> of(Map<String, CompletableFuture<Optional<T>>> asked) {
            var all = new All<T>(new ArrayList<>(), new ArrayList<>());
            asked.forEach((address, answer) ->
                    answer.join().ifPresentOrElse(all.answers::add, () -> all.silent.add(address)));
            return all;
        }
    }

    /** Provides the diagnostic data of the local node. */
    public interface LocalEntities {
        /** Returns the live data of an entity, or null if it is not in memory. */
        LiveView.@Nullable Builder live(String name, Moment now);

        /** Returns the number of entities in memory. */
        int liveEntities();

        /** Returns the latest failed writes of an entity, the latest first. */
        List<Failure> failures(String name);

        /** Returns the commands that the node answered in the last seconds. */
        RecentCommands.Sample recentCommands(long nowNanos);

        /** Returns the shard region of a type, or null if the node has none. */
        @Nullable
        ActorRef region(String type);

        /** Returns the shard to which an id belongs. */
        String shard(String id);

        /** Returns the number of shards of each type. */
        int shards();

        /** Returns the maximum number of outcomes that an entity keeps in memory. */
        int outcomesMax();

        /** Returns the reason for the quarantine of the entity, or null if it is not in quarantine. */
        @Nullable
        String quarantined(String name);
    }
}
