package dev.parvi.bench;

import com.google.protobuf.Empty;
import dev.parvi.bench.peers.AccountCluster;
import dev.parvi.bench.peers.PeerRequest;
import dev.parvi.bench.twins.TwinData;
import dev.parvi.client.ClientOptions;
import dev.parvi.client.Command;
import dev.parvi.client.OutcomeUnknownException;
import dev.parvi.client.ParviClient;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.IntFunction;

/** The loads of the {@link PekkoBench} on one cluster. Parvi and plain Pekko get the same requests, and Pekko ignores their idempotency keys. */
final class ComparedCluster implements AutoCloseable {
    static final int CALLERS = 96;

    private static final int ACCOUNTS = 1_000;
    private static final int TWINS = 15_000;
    private static final int TWIN_BYTES = 550;
    private static final int SENSORS = 10_000;
    private static final int BATCH = 1_000;
    private static final int GATEWAYS = 6;
    private static final int CREATION_ATTEMPTS_MAX = 10;
    private static final String TWIN = "t";
    private static final List<String> NEW_KEY = Wrk.Kind.COMMAND.keyHeaders();

    private final AccountCluster cluster;

    /** One client for each node, as behind a load balancer. */
    private final List<ParviClient> balanced;

    private final ParviClient routing;
    private final String twinData;

    interface Load {
        /** Measures the time after the lead. */
        Turn run(Duration lead, Duration time);
    }

    ComparedCluster(AccountCluster cluster) {
        this.cluster = cluster;
        var urls = cluster.urls().stream().map(URI::create).toList();
        balanced = urls.stream().map(ComparedCluster::connect).toList();
        routing = connect(urls.toArray(URI[]::new));
        var random = new byte[TWIN_BYTES];
        new Random(1).nextBytes(random);
        twinData = Base64.getEncoder().encodeToString(random).substring(0, TWIN_BYTES);
    }

    /** The nodes do not warm up by themselves, so their first answers can take longer than a client waits by default. */
    private static ParviClient connect(URI... nodes) {
        return ParviClient.connect(ClientOptions.of(nodes).withTimeout(Duration.ofMinutes(2)));
    }

    AccountCluster nodes() {
        return cluster;
    }

    Load deposits(String prefix) {
        return wrk(url -> new Wrk(url, PeerRequest.DEPOSIT, ACCOUNTS, prefix, NEW_KEY));
    }

    Load newEntities() {
        return wrk(url -> new Wrk(url, PeerRequest.DEPOSIT, 0, "e" + UUID.randomUUID(), NEW_KEY));
    }

    Load oneClient() {
        var requests = new Wrk(cluster.urls().getFirst(), PeerRequest.DEPOSIT, ACCOUNTS, "a", NEW_KEY);
        return withLead(time -> load(1).send(requests, time));
    }

    /** Creates the twins, and returns a load with three queries for each command. */
    Load twins() {
        var data = TwinData.newBuilder().setData(twinData).build();
        create(
                TWINS,
                n -> balanced(n)
                        .command(
                                "twin",
                                TWIN + String.format(Locale.ROOT, "%07d", n + 1),
                                "update",
                                data,
                                Empty.getDefaultInstance()));
        var query = new PeerRequest("GET", "/twin/{key}", "");
        var update = new PeerRequest("POST", "/twin/{key}/update", "{\"data\": \"" + twinData + "\"}");
        return wrk(url -> new Wrk(url, List.of(query, query, query, update), TWINS, TWIN, NEW_KEY));
    }

    /** Sends deposits with the Java client, which combines its calls. */
    Load javaDeposits(boolean routes, String prefix) {
        var deposits = new Deposits(routes ? List.of(routing) : balanced, prefix, ACCOUNTS);
        return (lead, time) -> load(CALLERS).repeat(deposits, lead, time);
    }

    /** Creates the sensors, whose first reading Parvi stores, and returns a load of further readings. */
    Load readings() {
        create(SENSORS, n -> Notes.of(balanced(n), n));
        return (lead, time) -> load(GATEWAYS)
                .repeat(
                        gateway -> Notes.sendBatch(
                                balanced(gateway),
                                BATCH,
                                () -> Notes.of(
                                        balanced(gateway),
                                        ThreadLocalRandom.current().nextInt(SENSORS))),
                        lead,
                        time)
                .times(BATCH);
    }

    /** Cold nodes of plain Pekko answer 500 when an actor takes too long, and the client does not repeat such a call. */
    private void create(int count, IntFunction<Command<?>> first) {
        load(CALLERS).callEach(count, n -> {
            var call = first.apply(n);
            for (var attempt = 1; ; attempt++)
                try {
                    call.send();
                    return;
                } catch (OutcomeUnknownException failure) {
                    if (attempt == CREATION_ATTEMPTS_MAX) throw failure;
                }
        });
    }

    private ParviClient balanced(int caller) {
        return balanced.get(caller % balanced.size());
    }

    private Load wrk(Function<String, Wrk> toNode) {
        return withLead(time ->
                load(CALLERS).sendBalanced(cluster.urls().stream().map(toNode).toList(), time));
    }

    /** Wrk measures all its time, so the lead is a run of its own. */
    private static Load withLead(Function<Duration, Turn> wrk) {
        return (lead, time) -> {
            if (lead.isPositive()) {
                var _ = wrk.apply(lead);
            }
            return wrk.apply(time);
        };
    }

    private LoadGenerator load(int clients) {
        return new LoadGenerator(clients, cluster.servers());
    }

    @Override
    public void close() {
        balanced.forEach(ParviClient::close);
        routing.close();
    }
}
