package dev.parvi.bench;

import static dev.parvi.bench.SurveyTable.EARLIER;

import dev.parvi.bench.Installation.Node;
import dev.parvi.bench.peers.PeerRequest;
import dev.parvi.client.Command;
import dev.parvi.client.ParviClient;
import dev.parvi.samples.bank.Balance;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.samples.wires.WireRequest;
import dev.parvi.samples.wires.WireResult;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** The calls of the {@link Survey}: each feature through each client, from one caller and from many. */
record SurveyedCalls(SurveyTable table, Installation parvi, Node node, int keys, Duration time) {
    private static final List<Integer> CALLERS = List.of(1, 64);
    private static final List<String> NEW_KEY = List.of("Idempotency-Key: {new}");
    private static final DepositRequest ONE =
            DepositRequest.newBuilder().setAmount(1).build();

    private static String command(String client, int callers) {
        return "command, " + client + ", c=" + callers;
    }

    private Supplier<Turn> wrk(Node target, int callers, PeerRequest request, int entities, List<String> headers) {
        return () -> target.load(callers).send(new Wrk(target.url(), request, entities, "w", headers), time);
    }

    private Supplier<Turn> java(Node target, int callers, IntConsumer call) {
        return () -> target.load(callers).repeat(call, time);
    }

    void addFloors() {
        for (int callers : CALLERS) {
            var echo = "echo, wrk, c=" + callers;
            table.add(echo, "", wrk(node, callers, Wrk.Kind.ECHO.request(), keys, List.of()));
            table.add("query, wrk, c=" + callers, echo, wrk(node, callers, PeerRequest.BALANCE, keys, List.of()));
            table.add(command("wrk", callers), echo, wrk(node, callers, PeerRequest.DEPOSIT, keys, NEW_KEY));
        }
    }

    void addHttp() {
        var floor = command("wrk", 64);
        table.add("one entity, wrk, c=64", floor, wrk(node, 64, PeerRequest.DEPOSIT, 1, NEW_KEY));
        var connect = new PeerRequest("POST", "/bank.v1.Account/Deposit", PeerRequest.DEPOSIT.body());
        table.add(
                "one entity, Connect by wrk, c=64",
                "one entity, wrk, c=64",
                wrk(node, 64, connect, 1, List.of("Idempotency-Key: {new}", "parvi-id: w0000001")));
    }

    void addGrpc(GrpcDeposits deposits) {
        for (int callers : CALLERS)
            table.add(command("gRPC", callers), command("wrk", callers), java(node, callers, deposits));
    }

    /** @param secure has TLS, and accepts the token */
    void addSignedIn(Node secure, String token) {
        for (int callers : CALLERS)
            table.add(
                    command("wrk with TLS and a token", callers),
                    command("wrk", callers),
                    wrk(
                            secure,
                            callers,
                            PeerRequest.DEPOSIT,
                            keys,
                            List.of("Idempotency-Key: {new}", "Authorization: Bearer " + token)));
    }

    void addJava(ParviClient client) {
        var deposits = new Deposits(List.of(client), "a", keys);
        for (int callers : List.of(1, 96))
            table.add(command("Java", callers), command("wrk", Math.min(callers, 64)), java(node, callers, deposits));
        IntFunction<Command<?>> deposit =
                key -> client.command("account", "a" + key, "deposit", ONE, Balance.getDefaultInstance());
        IntFunction<Command<?>> note = key -> Notes.of(client, key);
        table.add(
                "note, Java, c=1",
                "query, wrk, c=1",
                java(node, 1, caller -> note.apply(anyKey()).send()));
        for (int size : List.of(10, 1_000)) {
            table.add("commands in batches of " + size + ", Java", command("wrk", 64), batches(client, size, deposit));
            table.add("notes in batches of " + size + ", Java", "query, wrk, c=64", batches(client, size, note));
        }
        node.load(32)
                .callEach(
                        keys,
                        key -> client.command(
                                        "account",
                                        "payer" + key,
                                        "deposit",
                                        ONE.toBuilder().setAmount(1L << 40).build(),
                                        Balance.getDefaultInstance())
                                .send());
        for (int callers : CALLERS)
            table.add(
                    "process, Java, c=" + callers,
                    command("wrk", callers),
                    java(
                            node,
                            callers,
                            caller -> client.command(
                                            "wire",
                                            UUID.randomUUID().toString(),
                                            "run",
                                            WireRequest.newBuilder()
                                                    .setFrom("payer" + anyKey())
                                                    .setTo("a" + anyKey())
                                                    .setAmount(1)
                                                    .build(),
                                            WireResult.getDefaultInstance())
                                    .send()));
    }

    private int anyKey() {
        return ThreadLocalRandom.current().nextInt(keys);
    }

    private Supplier<Turn> batches(ParviClient client, int size, IntFunction<Command<?>> call) {
        var load = java(node, 1, caller -> Notes.sendBatch(client, size, () -> call.apply(anyKey())));
        return () -> load.get().times(size);
    }

    void addLists() {
        var open = new PeerRequest(
                "POST", "/auction/{key}/open", "{\"seller\": \"ann\", \"endsAt\": \"2099-01-01T00:00:00Z\"}");
        node.load(16).callEach(keys, key -> send(open.of("lot" + key)));
        for (var query : List.of("limit=10", "limit=1000", "limit=10&with=get", "limit=1000&with=get"))
            table.add(
                    "list with " + query + ", wrk",
                    "query, wrk, c=1",
                    wrk(node, 1, new PeerRequest("GET", "/auction?status=STATUS_OPEN&" + query, ""), 1, List.of()));
        table.add(
                "totals, wrk",
                "query, wrk, c=1",
                wrk(node, 1, new PeerRequest("GET", "/_totals/auction?groupBy=status", ""), 1, List.of()));
        for (int limit : List.of(10, 1_000))
            table.add(
                    "page of " + limit + " events, wrk",
                    "query, wrk, c=1",
                    wrk(node, 1, new PeerRequest("GET", "/account/events?limit=" + limit, ""), 1, List.of()));
    }

    private void send(PeerRequest request) {
        try {
            var answer = TestNode.send(request.method(), node.url() + request.path(), request.body());
            if (answer.statusCode() != 200) throw new IllegalStateException(request.path() + ": " + answer.body());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Does nothing if the client of this clone is not built. */
    void addTypeScript(Path clone, Node target, String suffix) {
        var module = clone.resolve("http-api/typescript/dist/index.js").toAbsolutePath();
        if (!Files.exists(module)) {
            System.err.println(
                    "no TypeScript client: run npm ci && npm run build in " + clone.resolve("http-api/typescript"));
            return;
        }
        for (int callers : CALLERS)
            table.add(
                    command("TypeScript", callers) + suffix,
                    command("wrk", callers),
                    () -> target.load(callers)
                            .runScript(parvi, List.of(module.toString(), target.url(), "" + keys), time));
    }

    /** Adds the client of a built clone of another release. */
    void addEarlierJava(Path clone, Installation installed, Node earlier)
            throws IOException, ReflectiveOperationException {

        var path = new ArrayList<>(
                List.of(Deposits.class.getProtectionDomain().getCodeSource().getLocation()));
        for (var folder : List.of(
                clone.resolve("http-api/client/target"),
                installed.home().resolve("lib"),
                installed.home().resolve("samples")))
            try (var jars = Files.newDirectoryStream(folder, "*.jar")) {
                for (var jar : jars) path.add(jar.toUri().toURL());
            }
        var loader = new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        var deposits = (IntConsumer) loader.loadClass(Deposits.class.getName())
                .getMethod("to", String.class, int.class)
                .invoke(null, earlier.url(), keys);
        for (int callers : List.of(1, 96))
            table.add(command("Java", callers) + EARLIER, "", java(earlier, callers, deposits));
    }
}
