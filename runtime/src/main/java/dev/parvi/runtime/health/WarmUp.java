package dev.parvi.runtime.health;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.util.Futures;
import dev.parvi.http.HttpApiServer;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.http.signin.SignIn;
import dev.parvi.http.streams.EntityHistory;
import dev.parvi.sharding.ListedMembers;
import dev.parvi.sharding.ShardedEntities;
import dev.parvi.tasks.Daemons;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does before a node is ready what would otherwise delay its first requests: it starts all shards, and sends commands until the JVM has compiled their
 * path. These go through a server of their own on the loopback interface to the {@link Probe} on all nodes, and end just before the store.
 *
 * @param nodes the expected size of the cluster, or 0 if it is not known
 */
public record WarmUp(
        ActorSystem system,
        ListedMembers listed,
        ShardedEntities entities,
        EntityHistory history,
        List<EntityType<?, ?>> types,
        Duration limit,
        int nodes) {

    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);

    private static final String NOT_TRACED = "traceparent: 00-" + "1".repeat(32) + "-" + "1".repeat(16) + "-00";
    private static final int CONNECTIONS = 8;
    private static final int ENTITIES = 500;
    private static final Duration ATTEMPT_MAX = Duration.ofSeconds(5);
    private static final long CHECK_MILLIS = 1_000;

    /** The JVM counts as warm when it compiles for less than this time between two checks, after this number of commands. */
    private static final long COMPILING_MILLIS_MAX = 150;

    private static final int COMMANDS_MIN = 5_000;

    /** Returns when the node is warm, at the time limit, or when the condition holds. A failure only ends it early. */
    public void run(BooleanSupplier isCancelled) {
        var begun = System.nanoTime();
        var commands = new AtomicLong();
        var shards = new AtomicLong();
        var isOver = new AtomicBoolean();
        BooleanSupplier goesOn =
                () -> !isOver.get() && !isCancelled.getAsBoolean() && System.nanoTime() - begun < limit.toNanos();
        LOG.info("Warming up for at most {} s", limit.toSeconds());
        entities.beginWarmUp(goesOn);
        var settings =
                HttpSettings.from(ConfigFactory.parseMap(Map.of("parvi.http.host", "127.0.0.1", "parvi.http.port", 0))
                        .withFallback(ConfigFactory.defaultReferenceUnresolved(WarmUp.class.getClassLoader()))
                        // Neither system properties nor variables apply: they are meant for the server of the clients.
                        .resolve(ConfigResolveOptions.noSystem().setAllowUnresolved(true)));
        try (var signIn = SignIn.start(settings.security())) {
            var server = HttpApiServer.start(system, List.of(Probe.TYPE), entities, history, settings, signIn)
                    .join();
            try {
                for (var n = 0; n < CONNECTIONS; n++)
                    Daemons.of("parvi-warm-up-" + n, () -> send(server.address(), commands, goesOn))
                            .start();
                while (goesOn.getAsBoolean() && !hasAllNodes(begun)) Thread.sleep(CHECK_MILLIS / 10);
                awaitWarm(startShards(shards, goesOn), commands, goesOn);
            } finally {
                isOver.set(true);
                var unused = server.drain(Duration.ZERO);
            }
        } catch (InterruptedException nodeEnds) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException failure) {
            LOG.warn("The warm-up has failed, so the first requests will be slow", failure);
        }
        LOG.info(
                "The warm-up has started {} of {} shards and sent {} commands in {} s",
                shards,
                types.size() * entities.idsOfAllShards("").size(),
                commands,
                Duration.ofNanos(System.nanoTime() - begun).toSeconds());
    }

    /** Shards that are started earlier would have to move under load. */
    private boolean hasAllNodes(long begunNanos) {
        if (nodes == 0) return System.nanoTime() - begunNanos > limit.toNanos() / 5;
        var members =
                StreamSupport.stream(Cluster.get(system).state().getMembers().spliterator(), false);
        return members.filter(member -> member.status().equals(MemberStatus.up()) && listed.has(member))
                        .count()
                >= nodes;
    }

    /** A coordinator allocates one shard at a time. Asking for the head of an entity runs no code of its author. */
    private CompletableFuture<Void> startShards(AtomicLong started, BooleanSupplier goesOn) {
        var ids = entities.idsOfAllShards("parvi-warm-up-");
        return CompletableFuture.allOf(types.stream()
                .map(type -> Futures.inTurn(ids, id -> Futures.repeat(() -> tryShard(type, id, started, goesOn))))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Returns whether to try again: on a busy machine, the first allocations take longer than an attempt. */
    private CompletableFuture<Boolean> tryShard(
            EntityType<?, ?> type, String id, AtomicLong started, BooleanSupplier goesOn) {
        if (!goesOn.getAsBoolean()) return CompletableFuture.completedFuture(false);
        return entities.awaitHead(type, id, -1, ATTEMPT_MAX).thenCompose(head -> {
            if (head < 0)
                return new CompletableFuture<Boolean>().completeOnTimeout(true, CHECK_MILLIS, TimeUnit.MILLISECONDS);
            started.incrementAndGet();
            return CompletableFuture.completedFuture(false);
        });
    }

    private static void awaitWarm(CompletableFuture<Void> shards, AtomicLong commands, BooleanSupplier goesOn)
            throws InterruptedException {
        while (goesOn.getAsBoolean()) {
            var before = compilingMillis();
            Thread.sleep(CHECK_MILLIS);
            if (shards.isDone() && commands.get() >= COMMANDS_MIN && compilingMillis() - before < COMPILING_MILLIS_MAX)
                return;
        }
    }

    private static long compilingMillis() {
        var compiler = ManagementFactory.getCompilationMXBean();
        return compiler == null || !compiler.isCompilationTimeMonitoringSupported()
                ? 0
                : compiler.getTotalCompilationTime();
    }

    /** A client library would give the compiler work that no request needs. Each response is JSON without nested objects. */
    private static void send(InetSocketAddress server, AtomicLong commands, BooleanSupplier goesOn) {
        var body = "{\"times\": 1, \"note\": \"warm-up\"}";
        try (var socket = new Socket(server.getAddress(), server.getPort())) {
            socket.setTcpNoDelay(true);
            var response = new byte[4 << 10];
            while (goesOn.getAsBoolean()) {
                var request = "POST /" + Probe.TYPE.name() + "/e"
                        + ThreadLocalRandom.current().nextInt(ENTITIES) + "/count HTTP/1.1\r\n"
                        + "Host: localhost\r\nContent-Type: application/json\r\nContent-Length: " + body.length()
                        + "\r\n"
                        + "Idempotency-Key: " + UUID.randomUUID() + "\r\n" + NOT_TRACED + "\r\n\r\n" + body;
                socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
                int count;
                do count = socket.getInputStream().read(response);
                while (count > 0 && response[count - 1] != '}');
                if (count < 0) return;
                commands.incrementAndGet();
            }
        } catch (IOException closed) {
            LOG.debug("A connection of the warm-up has ended", closed);
        }
    }
}
