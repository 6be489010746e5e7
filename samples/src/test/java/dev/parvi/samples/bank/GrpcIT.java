package dev.parvi.samples.bank;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.rpc.BadRequest;
import com.google.rpc.ErrorInfo;
import dev.parvi.protobuf.LiveGrpc;
import dev.parvi.protobuf.LiveUpdate;
import dev.parvi.protobuf.WatchPaths;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.AccessRules;
import dev.parvi.testkit.cluster.Caller;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestSettings;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Calls a node with grpc-java and grpcurl. */
@NullMarked
final class GrpcIT {
    private static final GetRequest GET = GetRequest.getDefaultInstance();
    private static final DepositRequest FIVE =
            DepositRequest.newBuilder().setAmount(5).build();

    private final int port = TestNode.freePort();
    private final ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                    "127.0.0.1", port, InsecureChannelCredentials.create())
            .build();
    private final AtomicReference<Metadata> received = new AtomicReference<>(new Metadata());

    GrpcIT() throws IOException {}

    @TestSettings
    Map<String, String> settings() {
        return Map.of("parvi.http.grpc-port", Integer.toString(port));
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
    }

    private AccountGrpc.AccountBlockingStub account(String id, String... more) {
        return with(with(AccountGrpc.newBlockingStub(channel), "parvi-id", id), more);
    }

    private <S extends AbstractStub<S>> S with(S stub, String... pairs) {
        var sent = new Metadata();
        for (var n = 0; n < pairs.length; n += 2) sent.put(key(pairs[n]), pairs[n + 1]);
        return stub.withDeadlineAfter(30, TimeUnit.SECONDS)
                .withInterceptors(
                        MetadataUtils.newAttachHeadersInterceptor(sent),
                        MetadataUtils.newCaptureMetadataInterceptor(received, new AtomicReference<>()));
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    private static StatusRuntimeException failureOf(Runnable call) {
        return catchThrowableOfType(StatusRuntimeException.class, call::run);
    }

    private static Status.Code codeOf(Runnable call) {
        try {
            call.run();
            return Status.Code.OK;
        } catch (StatusRuntimeException failure) {
            return failure.getStatus().getCode();
        }
    }

    @Test
    @ClusterTest(nodes = 1, inOneJvm = true)
    void calls_have_keys_revisions_and_details(TestCluster cluster) throws IOException {
        assertThat(account("%C3%A4", "idempotency-key", "k1").deposit(FIVE).getBalance())
                .isEqualTo(5);
        assertThat(account("%C3%A4", "idempotency-key", "k1").deposit(FIVE).getBalance())
                .isEqualTo(5);
        assertThat(requireNonNull(received.get()).get(key("idempotency-replayed")))
                .isEqualTo("true");
        assertThat(requireNonNull(received.get()).get(key("parvi-revision"))).isEqualTo("1");
        assertThat(TestNode.send(
                                "POST",
                                cluster.url() + "/account/%C3%A4/deposit",
                                "{\"amount\":5}",
                                "Idempotency-Key",
                                "k1")
                        .body())
                .contains("\"5\"");

        assertThat(codeOf(() -> account("%C3%A4", "if-match", "7").deposit(FIVE)))
                .isEqualTo(Status.Code.ABORTED);
        assertThat(account("%C3%A4", "if-match", "1")
                        .withDeadlineAfter(1, TimeUnit.DAYS)
                        .deposit(FIVE)
                        .getBalance())
                .isEqualTo(10);
        assertThat(account("packed").withCompression("gzip").deposit(FIVE).getBalance())
                .isEqualTo(5);
        var huge = UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.copyFrom(new byte[30 << 20]));
        var tooLarge = FIVE.toBuilder()
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(9, huge.build()).build())
                .build();
        for (var compression : List.of("identity", "gzip"))
            assertThat(codeOf(() -> account("a").withCompression(compression).deposit(tooLarge)))
                    .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(codeOf(() -> account("%zz").get(GET))).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(failureOf(() -> AccountGrpc.newBlockingStub(channel).get(GET)))
                .hasMessageContaining("parvi-id: must be sent");

        var status = requireNonNull(
                StatusProto.fromThrowable(failureOf(() -> account("a").deposit(DepositRequest.getDefaultInstance()))));
        assertThat(status.getDetails(0).unpack(ErrorInfo.class).getReason()).isEqualTo("INVALID_ARGUMENT");
        assertThat(status.getDetails(1)
                        .unpack(BadRequest.class)
                        .getFieldViolations(0)
                        .getField())
                .isEqualTo("amount");
        assertThat(HealthGrpc.newBlockingStub(channel)
                        .check(HealthCheckRequest.getDefaultInstance())
                        .getStatus())
                .isEqualTo(HealthCheckResponse.ServingStatus.SERVING);

        var many = with(AccountGrpc.newFutureStub(channel), "parvi-id", "many");
        var calls = IntStream.range(0, 600).mapToObj(n -> many.deposit(FIVE)).toList();
        var stored = calls.stream()
                .filter(call -> codeOf(() -> join(call)) == Status.Code.OK)
                .count();
        assertThat(stored).isGreaterThan(100);
        assertThat(account("many").get(GET).getBalance()).isEqualTo(5 * stored);
    }

    @Test
    @ClusterTest(nodes = 1, inOneJvm = true, settings = "parvi.node.drain.notice=3s")
    void the_health_check_fails_together_with_readiness(TestCluster cluster) throws IOException {
        var management = cluster.node("A").managementUrl();
        TestNode.send("POST", management + "/drain", "");
        await().pollDelay(Duration.ZERO)
                .until(() -> TestNode.send("GET", management + "/ready", "").statusCode() == 503);

        assertThat(HealthGrpc.newBlockingStub(channel)
                        .check(HealthCheckRequest.getDefaultInstance())
                        .getStatus())
                .isEqualTo(HealthCheckResponse.ServingStatus.NOT_SERVING);
    }

    /** The channel has no retry policy, but repeats each call that the node reports as not processed. */
    @Test
    @ClusterTest(nodes = 1, inOneJvm = true)
    void deposits_without_keys_count_once_beside_bad_calls(TestCluster cluster) {
        var stub = with(AccountGrpc.newFutureStub(channel), "parvi-id", "alice");
        var manyHeaders = IntStream.range(0, 160).mapToObj(n -> "x-" + n).toArray(String[]::new);
        var tooLarge = List.of(
                with(stub, "authorization", "Bearer " + "a".repeat(9_000)),
                with(stub, "authorization", "Bearer " + "a".repeat(200_000)),
                with(stub, "x".repeat(65), "1"),
                with(stub, manyHeaders));
        var one = DepositRequest.newBuilder().setAmount(1).build();
        var deposits = new ArrayList<Future<?>>();
        var refused = new ArrayList<Future<?>>();
        assertThat(account("alice").get(GET).getBalance()).isZero();

        for (var n = 0; n < 200; n++) {
            deposits.add(stub.deposit(one));
            if (n % 10 == 9) refused.add(tooLarge.get(n / 10 % tooLarge.size()).deposit(one));
            if (n == 100)
                assertThat(codeOf(() ->
                                account("alice", "x", "~".repeat(2_000_000)).deposit(one)))
                        .isEqualTo(Status.Code.INTERNAL);
        }

        var codes = deposits.stream().map(call -> codeOf(() -> join(call))).toList();
        assertThat(account("alice").get(GET).getBalance()).isEqualTo(200);
        assertThat(codes).containsOnly(Status.Code.OK);
        assertThat(refused).map(call -> codeOf(() -> join(call))).containsOnly(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(cluster.node("A").logged()).doesNotContain("ERROR");
    }

    private static void join(Future<?> call) {
        try {
            call.get();
        } catch (ExecutionException | InterruptedException failure) {
            throw Status.fromThrowable(failure).asRuntimeException();
        }
    }

    @Test
    @ClusterTest(nodes = 1, inOneJvm = true, signIn = true)
    void the_rules_decide_as_for_other_requests(TestCluster cluster) {
        var rules = AccessRules.of(AccountEntity.TYPE);
        var one = WithdrawRequest.newBuilder().setAmount(1).build();
        for (var caller : List.of(Caller.of("alice"), Caller.of("tom", "teller"), Caller.of("bob"))) {
            var account = account("alice", "authorization", "Bearer " + caller.token());
            assertThat(codeOf(() -> account.deposit(FIVE)))
                    .isEqualTo(
                            !rules.mayCall(caller, "Deposit", "alice", FIVE)
                                    ? Status.Code.PERMISSION_DENIED
                                    : Status.Code.OK);
            assertThat(codeOf(() -> account.withdraw(one)))
                    .isEqualTo(
                            rules.mayCall(caller, "Withdraw", "alice", one)
                                    ? Status.Code.OK
                                    : Status.Code.PERMISSION_DENIED);
            var mayGet = rules.mayCall(caller, "Get", "alice", GET);
            assertThat(codeOf(() -> account.get(GET)))
                    .isEqualTo(mayGet ? Status.Code.OK : Status.Code.PERMISSION_DENIED);
            assertThat(next(watch("/account/alice", "authorization", "Bearer " + caller.token()))
                            .hasValue())
                    .isEqualTo(mayGet);
        }
        assertThat(codeOf(() -> account("alice").deposit(FIVE))).isEqualTo(Status.Code.UNAUTHENTICATED);
        assertThat(codeOf(() -> next(watch("/account/alice")))).isEqualTo(Status.Code.UNAUTHENTICATED);
        assertThat(cluster.node("A").logged()).doesNotContain("ERROR");
    }

    private Iterator<LiveUpdate> watch(String path, String... headers) {
        return with(LiveGrpc.newBlockingStub(channel), headers)
                .watch(WatchPaths.newBuilder().addWatch(path).build());
    }

    private static LiveUpdate next(Iterator<LiveUpdate> updates) {
        return Stream.generate(updates::next)
                .filter(update -> !update.getWatch().isEmpty())
                .findFirst()
                .orElseThrow();
    }

    @Test
    @ClusterTest(nodes = 1)
    void a_stream_follows_the_entity_and_ends_when_the_node_leaves(TestCluster cluster) {
        var updates = watch("/account/alice");
        assertThat(next(updates).getValue()).isEqualTo("{\"balance\":\"0\"}");
        account("alice").deposit(FIVE);
        assertThat(next(updates))
                .isEqualTo(LiveUpdate.newBuilder()
                        .setWatch("/account/alice")
                        .setRevision(1)
                        .setValue("{\"balance\":\"5\"}")
                        .build());

        cluster.apply(Fault.terminate("A"));

        assertThat(failureOf(() -> next(updates))).hasMessage("UNAVAILABLE: the stream has ended; call again");
        assertThat(cluster.node("A").logged()).doesNotContain("ERROR");
    }

    @Test
    @ClusterTest(nodes = 1, inOneJvm = true, signIn = true)
    void grpcurl_needs_no_files(TestCluster cluster) throws Exception {
        var token = "authorization: Bearer " + Caller.of("alice").token();
        var address = "127.0.0.1:" + port;

        assertThat(grpcurl("-H", token, address, "list"))
                .contains("bank.v1.Account", "parvi.v1.Live", "grpc.health.v1.Health");
        assertThat(grpcurl("-H", token, address, "describe", "auctions.v1.Auction"))
                .contains("rpc Bid");
        assertThat(grpcurl(
                        "-H",
                        token,
                        "-H",
                        "parvi-id: alice",
                        "-d",
                        "{\"amount\":7}",
                        address,
                        "bank.v1.Account/Deposit"))
                .contains("\"balance\": \"7\"");
        assertThat(grpcurl(
                        "-H",
                        token,
                        "-H",
                        "parvi-id: alice",
                        "-d",
                        "{\"amount\":9}",
                        address,
                        "bank.v1.Account/Withdraw"))
                .contains("FailedPrecondition", "\"reason\": \"FAILED_PRECONDITION\"");
        assertThat(grpcurl(address, "list")).contains("Unauthenticated");
        assertThat(cluster.node("A").logged()).doesNotContain("ERROR");
    }

    private static String grpcurl(String... arguments) throws Exception {
        var command = new ArrayList<>(List.of("grpcurl", "-plaintext", "-max-time", "30"));
        command.addAll(List.of(arguments));
        try {
            return new String(
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .start()
                            .getInputStream()
                            .readAllBytes(),
                    UTF_8);
        } catch (IOException missing) {
            return abort("skipped, not passed: it needs grpcurl");
        }
    }
}
