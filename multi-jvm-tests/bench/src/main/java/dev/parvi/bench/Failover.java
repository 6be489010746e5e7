package dev.parvi.bench;

import dev.parvi.bench.peers.AccountCluster;
import dev.parvi.bench.peers.ClusterStore;
import dev.parvi.bench.peers.PeerRequest;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Kills one of three nodes, and measures how long the others take to answer one command for each account. A third of the accounts has to move. */
record Failover(AccountCluster cluster, int accounts) {
    private static final int CLIENTS = ComparedCluster.CALLERS;
    private static final int ATTEMPT_MILLIS = 12_000;
    private static final Duration COMMAND_MAX = Duration.ofMinutes(3);

    /** Measures Parvi and plain Pekko one after the other, and then in the opposite order. */
    static void compare(Path folder, int accounts) throws IOException, InterruptedException {
        var report = new Report();
        try (var ring = CassandraServers.start(1, folder.resolve("ring"), System.out::println)) {
            for (var peer : List.of("parvi", "pekko+tags", "pekko+tags", "parvi")) {
                var keyspace = "run" + report.measurements().size();
                try (var cluster =
                        new AccountCluster(folder.resolve(keyspace), new ClusterStore.Cassandra(ring, keyspace))) {
                    if (peer.equals("parvi")) cluster.startParvi(System.getProperty("java.class.path"));
                    else cluster.startPekko(true);
                    System.out.println("  " + report.add(new Failover(cluster, accounts).run("failover, " + peer)));
                }
            }
        }
        System.out.print(report.table());
    }

    private Measurement run(String name) {
        System.setProperty("http.maxConnections", "" + CLIENTS);
        depositInAll("new");
        var usual = depositInAll("before");
        cluster.nodes().get(AccountCluster.NODES - 1).destroyForcibly();
        var after = depositInAll("after");
        return Measurement.of(name)
                .with("s before", usual.time().toNanos() / 1e9)
                .with("s after", after.time().toNanos() / 1e9)
                .with("longest wait s", after.max().toNanos() / 1e9);
    }

    private LoadGenerator.Result depositInAll(String key) {
        return new LoadGenerator(CLIENTS, List.of()).callEach(accounts, account -> deposit(account, key));
    }

    /** Returns when the command has succeeded. */
    private void deposit(int account, String key) {
        var request = PeerRequest.DEPOSIT.of("f" + account);
        var url = URI.create(cluster.urls().get(account % (AccountCluster.NODES - 1)) + request.path());
        var begun = System.nanoTime();
        while (!isAnswered(url, request.body(), key)) {
            if (System.nanoTime() - begun > COMMAND_MAX.toNanos())
                throw new IllegalStateException("no answer from " + url);
            LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
        }
    }

    private static boolean isAnswered(URI url, String body, String key) {
        try {
            var call = (HttpURLConnection) url.toURL().openConnection();
            call.setConnectTimeout(ATTEMPT_MILLIS);
            call.setReadTimeout(ATTEMPT_MILLIS);
            call.setRequestProperty("Accept", "application/json");
            call.setRequestProperty("Content-Type", "application/json");
            call.setRequestProperty("Idempotency-Key", key);
            call.setDoOutput(true);
            call.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
            try (var answer = call.getInputStream()) {
                return answer.readAllBytes().length > 0;
            }
        } catch (IOException refusedOrLate) {
            return false;
        }
    }
}
