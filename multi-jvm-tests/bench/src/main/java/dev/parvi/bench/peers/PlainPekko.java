package dev.parvi.bench.peers;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.util.Timestamps;
import com.typesafe.config.ConfigFactory;
import dev.parvi.bench.peers.PlainEntities.PlainAccount;
import dev.parvi.bench.peers.PlainEntities.PlainSensor;
import dev.parvi.bench.peers.PlainEntities.PlainTwin;
import dev.parvi.bench.plain.PlainCall;
import dev.parvi.bench.plain.PlainReading;
import dev.parvi.bench.twins.TwinData;
import dev.parvi.protobuf.BatchCalls;
import dev.parvi.protobuf.BatchOutcome;
import dev.parvi.protobuf.BatchOutcomes;
import dev.parvi.samples.bank.Balance;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.samples.sensors.Reading;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.cassandra.query.javadsl.CassandraReadJournal;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.TimeBasedUUID;
import org.slf4j.LoggerFactory;

/**
 * One node as a team would write it by hand: Cluster Sharding, a stock journal, Pekko HTTP and Protobuf. It has no fencing and no
 * idempotency keys. System properties have the addresses.
 */
public final class PlainPekko {
    /** The account whose code fills the heap. */
    public static final String GREEDY = "greedy";

    /** The start of the ids whose events are projected. */
    public static final String PROJECTED = "p";

    /** The start of the ids whose events get no tag. */
    public static final String UNTAGGED = "u";

    private static final ContentType.Binary PROTOBUF =
            ContentTypes.create(MediaTypes.applicationBinary("protobuf", true));
    private static final int SHARDS = 128;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final ActorSystem system = ActorSystem.create("bank", ConfigFactory.load("dev/parvi/bench/plain-pekko"));
    private final Map<String, ActorRef> regions = new HashMap<>();

    private PlainPekko(int tags) {
        startRegion("account", Props.create(PlainAccount.class, () -> new PlainAccount(tags)));
        startRegion("twin", Props.create(PlainTwin.class, () -> new PlainTwin(tags)));
        startRegion("sensor", Props.create(PlainSensor.class, PlainSensor::new));
    }

    private void startRegion(String type, Props entity) {
        var shards = new ShardRegion.HashCodeMessageExtractor(SHARDS) {
            @Override
            public String entityId(Object message) {
                return ((PlainCall) message).getId();
            }
        };
        regions.put(
                type, ClusterSharding.get(system).start(type, entity, ClusterShardingSettings.create(system), shards));
    }

    /** Takes the HTTP port, the number of tags, and optionally the tag that this node projects. */
    public static void main(String[] arguments) {
        if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root) root.setLevel(Level.WARN);
        var node = new PlainPekko(Integer.parseInt(arguments[1]));
        Http.get(node.system)
                .newServerAt("127.0.0.1", Integer.parseInt(arguments[0]))
                .bind(node::respond)
                .toCompletableFuture()
                .join();
        if (arguments.length > 2) node.project(PROJECTED + arguments[2]);
    }

    /** Uses the core API of Pekko HTTP, which is faster than its routes. The Java client sends Protobuf, and wrk sends JSON. */
    private CompletionStage<HttpResponse> respond(HttpRequest request) {
        var path = request.getUri().path().split("/", -1);
        var isProtobuf = request.entity().getContentType().mediaType().subType().equals("protobuf");
        return request.entity()
                .toStrict(TIMEOUT.toMillis(), system)
                .thenComposeAsync(
                        body -> {
                            try {
                                var bytes = body.getData().toArray();
                                if (path[1].equals("_batch")) return batch(BatchCalls.parseFrom(bytes));
                                if (!isProtobuf) return answerJson(path[1], path[2], bytes);
                                return ask(path[1], parse(path[1], path[2], ByteString.copyFrom(bytes)))
                                        .thenApplyAsync(reply -> protobuf(encode(reply)), Runnable::run);
                            } catch (IOException malformed) {
                                return CompletableFuture.completedFuture(
                                        HttpResponse.create().withStatus(400));
                            }
                        },
                        Runnable::run);
    }

    private CompletionStage<HttpResponse> answerJson(String type, String id, byte[] body) throws IOException {
        var call = PlainCall.newBuilder().setId(id);
        if (type.equals("account"))
            call.setAmount(JSON.readTree(body).path("amount").asLong());
        else if (body.length > 0) call.setData(JSON.readTree(body).path("data").asText());
        return ask(type, call.build())
                .thenApplyAsync(
                        reply -> HttpResponse.create().withEntity(ContentTypes.APPLICATION_JSON, json(reply)),
                        Runnable::run);
    }

    private static String json(Object reply) {
        return switch (reply) {
            case Long balance -> "{\"balance\":" + balance + "}";
            case String data ->
                "{\"data\":\"" + new String(JsonStringEncoder.getInstance().quoteAsString(data)) + "\"}";
            default -> "{}";
        };
    }

    /** Serves the same request as Parvi does. It ignores the keys, and responds when all calls have ended. */
    private CompletionStage<HttpResponse> batch(BatchCalls batch) throws IOException {
        var replies = new ArrayList<CompletableFuture<Object>>();
        for (var call : batch.getCallsList()) {
            var type = call.getRpc().substring(0, call.getRpc().indexOf('/'));
            replies.add(ask(type, parse(type, call.getId(), call.getRequest())).toCompletableFuture());
        }
        return CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new))
                .thenApplyAsync(
                        all -> {
                            var outcomes = BatchOutcomes.newBuilder();
                            for (var n = 0; n < replies.size(); n++)
                                outcomes.addOutcomes(BatchOutcome.newBuilder()
                                        .setIndex(n)
                                        .setStatus(200)
                                        .setReply(encode(replies.get(n).join()).toByteString()));
                            return protobuf(outcomes.build());
                        },
                        system.dispatcher());
    }

    private static PlainCall parse(String type, String id, ByteString request) throws IOException {
        var call = PlainCall.newBuilder().setId(id);
        switch (type) {
            case "account" -> call.setAmount(DepositRequest.parseFrom(request).getAmount());
            case "twin" -> call.setData(TwinData.parseFrom(request).getData());
            default -> {
                var reading = Reading.parseFrom(request);
                call.setReading(PlainReading.newBuilder()
                        .setCelsius(reading.getCelsius())
                        .setMillis(Timestamps.toMillis(reading.getTime())));
            }
        }
        return call.build();
    }

    private CompletionStage<Object> ask(String type, PlainCall call) {
        return Patterns.ask(Objects.requireNonNull(regions.get(type), type), call, TIMEOUT);
    }

    private static Message encode(Object reply) {
        return reply instanceof Long balance
                ? Balance.newBuilder().setBalance(balance).build()
                : Empty.getDefaultInstance();
    }

    private static HttpResponse protobuf(Message body) {
        return HttpResponse.create().withEntity(PROTOBUF, body.toByteArray());
    }

    /** Stores its offset as often as Pekko Projections does by default. */
    private void project(String tag) {
        var journal = PersistenceQuery.get(system)
                .getReadJournalFor(CassandraReadJournal.class, CassandraReadJournal.Identifier());
        var table = system.settings().config().getString("pekko.persistence.cassandra.journal.keyspace") + ".offsets";
        journal.eventsByTag(tag, journal.timeBasedUUIDFrom(System.currentTimeMillis()))
                .map(envelope -> {
                    var offset = (TimeBasedUUID) envelope.offset();
                    DepositCount.add(journal.timestampFrom(offset));
                    return offset.value();
                })
                .groupedWithin(100, Duration.ofMillis(500))
                .mapAsync(
                        1,
                        offsets -> journal.session()
                                .executeWrite(
                                        "INSERT INTO " + table + " (tag, place) VALUES (?, ?)",
                                        tag,
                                        offsets.get(offsets.size() - 1)))
                .run(system)
                .toCompletableFuture()
                .join();
    }
}
