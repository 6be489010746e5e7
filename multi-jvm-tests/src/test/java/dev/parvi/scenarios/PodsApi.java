package dev.parvi.scenarios;

import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.NamespacedKubernetesClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesCrudDispatcher;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.mockwebserver.Context;
import io.fabric8.mockwebserver.MockWebServer;
import io.fabric8.mockwebserver.http.Dispatcher;
import io.fabric8.mockwebserver.http.MockResponse;
import io.fabric8.mockwebserver.http.RecordedRequest;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * A mock of the Kubernetes API on loopback, with its own certificate. It lists the added pods for clients with the
 * token of their service account, unless the permission was revoked.
 */
final class PodsApi implements AutoCloseable {
    private static final String NAMESPACE = "orders";
    private static final String TOKEN = "the-token-of-parvi";

    /** The message of Kubernetes for a missing permission. */
    static final String DENIED = "pods is forbidden: the account cannot list resource pods in the namespace orders";

    /** The mock server logs every request. */
    private static final Logger REQUEST_LOG = Logger.getLogger(MockWebServer.class.getName());

    private final Path account;
    private final KubernetesMockServer server;
    private final NamespacedKubernetesClient operator;
    private volatile boolean isDenied;

    private PodsApi(Path account) {
        REQUEST_LOG.setLevel(Level.WARNING);
        this.account = account;
        this.server = new KubernetesMockServer(new Context(), new MockWebServer(), new HashMap<>(), guarded(), true);
        server.init(InetAddress.getLoopbackAddress(), 0);
        this.operator = server.createClient();
    }

    /** @param account the folder for the service account files that a pod reads */
    static PodsApi start(Path account) throws IOException {
        var api = new PodsApi(Files.createDirectories(account));
        Files.copy(Path.of(api.server.getSelfSignedCertificate().certificatePath()), account.resolve("ca.crt"));
        Files.writeString(account.resolve("token"), TOKEN);
        Files.writeString(account.resolve("namespace"), NAMESPACE);
        return api;
    }

    /** Returns the environment variables that every container has. */
    Map<String, String> environment() {
        return Map.of(
                "KUBERNETES_SERVICE_HOST", server.getHostName(), "KUBERNETES_SERVICE_PORT", "" + server.getPort());
    }

    /** Returns settings with the paths of the account's files, because tests must not write to the paths that pods use. */
    List<String> settings() {
        var at = "pekko.discovery.kubernetes-api.";
        return List.of(
                at + "api-ca-path=" + account.resolve("ca.crt"),
                at + "api-token-path=" + account.resolve("token"),
                at + "pod-namespace-path=" + account.resolve("namespace"));
    }

    /** Adds a pod with one port on 127.0.0.1. */
    void add(String name, String instance, String portName, int port) {
        operator.resource(new PodBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .withNamespace(NAMESPACE)
                        .addToLabels("app.kubernetes.io/instance", instance)
                        .endMetadata()
                        .withNewSpec()
                        .addNewContainer()
                        .withName("only")
                        .addNewPort()
                        .withName(portName)
                        .withContainerPort(port)
                        .endPort()
                        .endContainer()
                        .endSpec()
                        .withNewStatus()
                        .withPhase("Running")
                        .withPodIP("127.0.0.1")
                        .endStatus()
                        .build())
                .create();
    }

    /** Revokes the permission of the service account to list pods. */
    void deny() {
        isDenied = true;
    }

    @Override
    public void close() {
        operator.close();
        server.destroy();
    }

    /** All read requests come from nodes. */
    private Dispatcher guarded() {
        var pods = new KubernetesCrudDispatcher();
        return new Dispatcher() {
            @Override
            public MockResponse dispatch(RecordedRequest request) {
                var isNode = request.getMethod().equals("GET");
                var isKnown = ("Bearer " + TOKEN).equals(request.getHeader("Authorization"));
                var answer = isNode && (isDenied || !isKnown)
                        ? new MockResponse()
                                .setResponseCode(HttpURLConnection.HTTP_FORBIDDEN)
                                .setBody("{\"message\": \"%s\"}".formatted(DENIED))
                        : pods.dispatch(request);
                return answer.setHeader("Content-Type", "application/json");
            }
        };
    }
}
