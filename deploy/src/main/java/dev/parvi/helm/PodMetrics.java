package dev.parvi.helm;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** Takes the place of metrics-server in the test of the autoscaler: serves the processor time of this machine's nodes as metrics.k8s.io. */
public final class PodMetrics {
    private static final Duration WINDOW = Duration.ofSeconds(10);
    private static final String API = "/apis/metrics.k8s.io/v1beta1";
    private static final String RESOURCES = """
            {"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": "metrics.k8s.io/v1beta1",
             "resources": [{"name": "pods", "namespaced": true, "kind": "PodMetrics", "verbs": ["get", "list"]}]}""";
    private static final String LIST = """
            {"kind": "PodMetricsList", "apiVersion": "metrics.k8s.io/v1beta1", "items": [%s]}""";
    private static final String POD = """
            {"metadata": {"name": "%s"}, "timestamp": "%s", "window": "%ds",
             "containers": [{"name": "parvi", "usage": {"cpu": "%dm"}}]}""";

    private static volatile String pods = "";

    private PodMetrics() {}

    /** The arguments are a PKCS#12 file with the password "metrics", and the port. */
    public static void main(String[] arguments) throws Exception {
        var password = "metrics".toCharArray();
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(new File(arguments[0]), password), password);
        var tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        var server = HttpsServer.create(new InetSocketAddress(Integer.parseInt(arguments[1])), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext(API, PodMetrics::answer);
        server.setExecutor(Executors.newCachedThreadPool());
        server.start();
        for (Map<Long, Duration> before = Map.of(); ; Thread.sleep(WINDOW.toMillis())) before = measure(before);
    }

    private static void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            var isList = exchange.getRequestURI().getPath().endsWith("/pods");
            var body = (isList ? String.format(Locale.ROOT, LIST, pods) : RESOURCES).getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    /** Takes and returns the processor time of each process so far. */
    private static Map<Long, Duration> measure(Map<Long, Duration> before) {
        var times = new HashMap<Long, Duration>();
        var found = new ArrayList<String>();
        var now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        for (var process : ProcessHandle.allProcesses().toList()) {
            var time = process.info().totalCpuDuration().orElse(Duration.ZERO);
            times.put(process.pid(), time);
            var earlier = before.get(process.pid());
            if (earlier == null) continue;
            var millicores = time.minus(earlier).toMillis() / WINDOW.toSeconds();
            podOf(process)
                    .ifPresent(pod ->
                            found.add(String.format(Locale.ROOT, POD, pod, now, WINDOW.toSeconds(), millicores)));
        }
        pods = String.join(",", found);
        return times;
    }

    private static Optional<String> podOf(ProcessHandle process) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid() + "/environ"), StandardCharsets.ISO_8859_1)
                    .replace('\0', '\n')
                    .lines()
                    .filter(variable -> variable.startsWith("PARVI_NODE_NAME="))
                    .map(variable -> variable.substring(variable.indexOf('=') + 1))
                    .findFirst();
        } catch (IOException hasEnded) {
            return Optional.empty();
        }
    }
}
