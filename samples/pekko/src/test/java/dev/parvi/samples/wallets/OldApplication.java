package dev.parvi.samples.wallets;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import dev.parvi.servers.postgres.PostgresServer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/** One instance of the Pekko application. Wallets with "trim" in their ids delete their events after snapshots. */
final class OldApplication implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final ActorSystem system;
    private final Map<String, ActorRef<OldWallet.Book>> wallets = new ConcurrentHashMap<>();
    private final Map<String, Long> answers = new ConcurrentHashMap<>();

    OldApplication(Config persistence) {
        system = ActorSystem.create("wallets", persistence.withFallback(ConfigFactory.load("old-wallets")));
    }

    /** Starts the application on the stock plugin. */
    static OldApplication on(CassandraServers servers, String keyspace) {
        return new OldApplication(
                ConfigFactory.parseString("""
        pekko.persistence.journal.plugin = pekko.persistence.cassandra.journal
        pekko.persistence.snapshot-store.plugin = pekko.persistence.cassandra.snapshot
        both { keyspace-autocreate = on, tables-autocreate = on, recovery-event-timeout = 2m, circuit-breaker.call-timeout = 2m }
        pekko.persistence.cassandra.journal = ${both} { keyspace = %1$s }
        pekko.persistence.cassandra.snapshot = ${both} { keyspace = %1$s_snapshot }
        datastax-java-driver.basic.contact-points = ["%2$s"]
        datastax-java-driver.basic.load-balancing-policy.local-datacenter = %3$s
        datastax-java-driver.basic.request.timeout = 1m
        """.formatted(keyspace, addressOf(servers), servers.datacenter()))
                        .resolve());
    }

    /** Starts the application on the JDBC plugin. */
    static OldApplication on(PostgresServer server) {
        var application = new OldApplication(OldJdbc.config(server));
        OldJdbc.createTables(application.system);
        return application;
    }

    static String addressOf(CassandraServers servers) {
        return servers.contactPoint().getHostString() + ":"
                + servers.contactPoint().getPort();
    }

    CompletableFuture<Long> send(String id, OldWallet.Event event, Duration timeout) {
        var wallet = wallets.computeIfAbsent(
                id, first -> Adapter.spawnAnonymous(system, new OldWallet(id, id.contains("trim"))));
        return AskPattern.<OldWallet.Book, Long>ask(
                        wallet,
                        replyTo -> new OldWallet.Book(event, replyTo),
                        timeout,
                        Adapter.toTyped(system.scheduler()))
                .toCompletableFuture();
    }

    long book(String id, OldWallet.Event event) {
        long balance = send(id, event, TIMEOUT).join();
        answers.put(id, balance);
        return balance;
    }

    /** Stores this many events of one cent. */
    void credit(String id, int times) {
        for (var n = 0; n < times; n++) book(id, new OldWallet.Credited(1, "card"));
    }

    /** Returns the last answer of each wallet. */
    Map<String, Long> answers() {
        return Map.copyOf(answers);
    }

    @Override
    public void close() {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }
}
