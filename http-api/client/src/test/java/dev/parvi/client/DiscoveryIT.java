package dev.parvi.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.parvi.client.bank.AccountHttpClient;
import dev.parvi.client.bank.DepositRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Servers with one port and different addresses stand for the pods of a service. Only Linux has these addresses by itself. */
@EnabledOnOs(OS.LINUX)
class DiscoveryIT {
    private static final String SECRET = "only-for-tests";

    private final Map<Integer, HostileServer> pods = new HashMap<>();
    private volatile List<Integer> inDns = List.of();
    private volatile int owner;
    private int port;

    @AfterEach
    void stop() {
        pods.values().forEach(HostileServer::close);
    }

    @Test
    void calls_go_to_the_owner_after_scaling_and_after_all_pods_are_replaced() throws IOException {
        start(2, 3);
        try (var parvi = discover(ClientOptions.of(URI.create("http://localhost:" + port)), 2, 3)) {
            awaitRouted(parvi, 2);
            awaitRouted(parvi, 3);
            start(4);
            inDns = List.of(2, 3, 4);
            awaitRouted(parvi, 4);

            start(5, 6);
            List.of(2, 3, 4).forEach(pod -> pod(pod).close());
            inDns = List.of(5, 6);
            awaitRouted(parvi, 6);
        }
    }

    @Test
    void an_owner_outside_the_name_gets_no_request() throws IOException {
        start(2, 3, 4);
        try (var parvi = discover(ClientOptions.of(URI.create("http://localhost:" + port)), 2, 3, 4)) {
            awaitRouted(parvi, 4);
            inDns = List.of(2, 3);
            await().until(() -> parvi.nodes().all().size() == 2);
            pod(4).received().clear();

            for (var n = 0; n < 20; n++) assertThat(answeringPod(parvi)).isIn(2L, 3L);
            assertThat(pod(4).received()).isEmpty();
        }
    }

    @Test
    void calls_leave_an_address_that_another_program_has_taken() throws IOException {
        start(2);
        serve(HttpServer.create(), 3, exchange -> (owner == 3 ? node(3) : HostileServer.page(404)).answer(exchange));
        try (var parvi = discover(ClientOptions.of(URI.create("http://localhost:" + port)), 2, 3)) {
            awaitRouted(parvi, 3);
            owner = 2;

            for (var n = 0; n < 5; n++) assertThat(answeringPod(parvi)).isEqualTo(2);
        }
    }

    @Test
    void another_service_at_an_address_of_the_name_gets_no_command_and_then_no_token() throws IOException {
        var atTwo = new AtomicReference<>("shop/1");
        var astray = new AtomicInteger();
        serve(HttpServer.create(), 2, exchange -> {
            var service = Objects.requireNonNull(atTwo.get());
            var wanted = exchange.getRequestHeaders().getOrDefault(ServiceIdentity.HEADER, List.of("*"));
            exchange.getResponseHeaders().set(ServiceIdentity.HEADER, service + "; copy=false");
            var isAccepted = wanted.contains("*") || wanted.contains(service);
            if (isAccepted
                    && service.startsWith("other")
                    && exchange.getRequestMethod().equals("POST")) astray.incrementAndGet();
            (isAccepted ? node(2) : HostileServer.problem(421, "misdirected", true)).answer(exchange);
        });
        serve(HttpServer.create(), 3, exchange -> {
            exchange.getResponseHeaders().set(ServiceIdentity.HEADER, "shop/1; copy=false");
            node(3).answer(exchange);
        });
        var options = ClientOptions.of(URI.create("http://localhost:" + port))
                .withHeader("Authorization", "Bearer " + SECRET)
                .withTimeout(Duration.ofSeconds(40));
        try (var parvi = discover(options, 2)) {
            awaitRouted(parvi, 2);
            atTwo.set("other/2");
            pod(2).received().clear();
            var reply = AccountHttpClient.of(parvi, "alice")
                    .deposit(DepositRequest.getDefaultInstance())
                    .sendAsync();
            await().until(() -> reply.isDone() || pod(2).received().size() > 1);
            inDns = List.of(2, 3);

            assertThat(reply.join().value().getBalance()).isEqualTo(3);
            assertThat(answeringPod(parvi)).isEqualTo(3);
            assertThat(astray).hasValue(0);
            assertThat(pod(2).headers("Authorization"))
                    .filteredOn(token -> !token.isEmpty())
                    .hasSizeLessThan(2);
        }
    }

    @Test
    void a_type_is_unknown_only_if_each_node_lacks_it() throws IOException {
        start(2);
        for (var pod = 3; pod < 6; pod++)
            serve(HttpServer.create(), pod, HostileServer.problem(404, "unknown-type", false));
        var options = ClientOptions.of(URI.create("http://localhost:" + port));
        try (var parvi = discover(options, 2, 3, 4, 5)) {
            parvi.nodes().avoid("http://127.0.0.2:" + port);
            assertThat(answeringPod(parvi)).isEqualTo(2);
        }
        try (var parvi = discover(options, 3, 4, 5)) {
            assertThatThrownBy(() -> answeringPod(parvi)).isInstanceOf(RejectedException.class);
        }
    }

    @Test
    void a_new_owner_is_found_at_the_address_of_an_earlier_node() throws IOException {
        start(2);
        var number = new AtomicInteger(3);
        serve(HttpServer.create(), 3, exchange -> node(number.get()).answer(exchange));
        try (var parvi = discover(ClientOptions.of(URI.create("http://localhost:" + port)), 2, 3)) {
            awaitRouted(parvi, 3);
            awaitRouted(parvi, 2);
            parvi.nodes().avoid("http://127.0.0.3:" + port);
            number.set(4);

            awaitRouted(parvi, 4);
        }
    }

    @Test
    void a_pod_that_is_not_ready_gets_at_most_one_call() throws IOException {
        start(2);
        for (var pod = 3; pod < 9; pod++)
            serve(HttpServer.create(), pod, HostileServer.problem(503, "not-serving", true, "Retry-After", "30"));
        try (var parvi = discover(ClientOptions.of(URI.create("http://localhost:" + port)), 2, 3, 4, 5, 6, 7, 8)) {
            for (var n = 0; n < 10; n++) assertThat(answeringPod(parvi)).isEqualTo(2);
            for (var pod = 3; pod < 9; pod++)
                assertThat(pod(pod).received())
                        .filteredOn(request -> request.body().length > 0)
                        .hasSizeLessThan(2);
        }
    }

    @Test
    void a_certificate_must_have_the_name_of_the_service(@TempDir Path folder) throws Exception {
        for (var subject : List.of("dns:localhost", "ip:127.0.0.2,dns:other")) {
            var tls = contextFor(subject, folder.resolve(subject.length() + ".p12"));
            var server = HttpsServer.create();
            server.setHttpsConfigurator(new HttpsConfigurator(tls));
            serve(server, 2, HostileServer.balance(2, 1));
            var options = ClientOptions.of(URI.create("https://localhost:" + port))
                    .withTls(tls)
                    .withTimeout(Duration.ofSeconds(subject.startsWith("dns") ? 30 : 2));
            try (var parvi = discover(options, 2);
                    var pod = pod(2)) {
                if (subject.startsWith("dns")) assertThat(answeringPod(parvi)).isEqualTo(2);
                else {
                    // If the time of a call ends during a handshake, its outcome is unknown.
                    await().atMost(Duration.ofMinutes(1))
                            .untilAsserted(() -> assertThatThrownBy(() -> answeringPod(parvi))
                                    .isInstanceOf(NotServingException.class));
                    assertThat(pod.received()).isEmpty();
                }
            }
        }
    }

    private HostileServer pod(int number) {
        return Objects.requireNonNull(pods.get(number));
    }

    private void awaitRouted(ParviClient parvi, int pod) {
        owner = pod;
        await().until(() ->
                LongStream.generate(() -> answeringPod(parvi)).limit(3).allMatch(answering -> answering == pod));
    }

    private static long answeringPod(ParviClient parvi) {
        return AccountHttpClient.of(parvi, "alice")
                .deposit(DepositRequest.newBuilder().setAmount(1).build())
                .send()
                .value()
                .getBalance();
    }

    private ParviClient discover(ClientOptions options, Integer... first) {
        inDns = List.of(first);
        var parvi = new ParviClient(
                options,
                () -> "",
                name -> inDns.stream().map(pod -> addressOf(pod).getAddress()).toArray(InetAddress[]::new));
        await().until(() -> parvi.nodes().all().get(0).contains("127.0.0."));
        return parvi;
    }

    private void start(int... numbers) throws IOException {
        for (var pod : numbers) serve(HttpServer.create(), pod, node(pod));
    }

    private HostileServer.Act node(int number) {
        return exchange -> {
            exchange.getResponseHeaders().set(Owners.HEADER, "node=n" + number + ", owner=n" + owner + ", shards=8");
            HostileServer.balance(number, 1).answer(exchange);
        };
    }

    private void serve(HttpServer server, int pod, HostileServer.Act act) throws IOException {
        server.bind(addressOf(pod), 50);
        port = server.getAddress().getPort();
        pods.put(pod, HostileServer.playing(server, act));
    }

    private InetSocketAddress addressOf(int pod) {
        return new InetSocketAddress("127.0.0." + pod, port);
    }

    /** Returns a context that has a certificate for these names, and trusts it. */
    private static SSLContext contextFor(String names, Path file) throws Exception {
        var keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        var command = new ProcessBuilder(
                keytool,
                "-genkeypair",
                "-keyalg",
                "EC",
                "-dname",
                "CN=pod",
                "-ext",
                "san=" + names,
                "-keystore",
                file.toString(),
                "-storepass",
                SECRET);
        assertThat(command.start().waitFor()).isZero();
        var store = KeyStore.getInstance(file.toFile(), SECRET.toCharArray());
        var keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, SECRET.toCharArray());
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        var context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }
}
