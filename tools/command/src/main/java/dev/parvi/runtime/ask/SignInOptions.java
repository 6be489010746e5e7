package dev.parvi.runtime.ask;

import com.typesafe.config.Config;
import dev.parvi.http.tls.TlsFolder;
import dev.parvi.http.tls.TlsSettings;
import dev.parvi.protobuf.text.SavedText;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.StartFailure;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of commands that send requests to nodes with TLS and sign-in. */
public final class SignInOptions {
    static final String TOKEN_MISSING =
            "The node needs a valid token: set PARVI_TOKEN, or name a file with --token-file.";

    private static final Duration CONNECT_MAX = Duration.ofSeconds(5);

    @Option(
            names = "--certificates",
            paramLabel = "DIR",
            description = "Folder with ca.crt for nodes with TLS, and with tls.crt and tls.key if they require a"
                    + " certificate. Default: the folder in the nodes' settings")
    private @Nullable Path certificates;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "File with the token for nodes that require sign-in. Default: the variable PARVI_TOKEN")
    private @Nullable Path tokenFile;

    private final List<HttpClient> clients = new CopyOnWriteArrayList<>();

    /**
     * Returns a client for one port of nodes. Throws {@link StartFailure} if a file is unusable.
     *
     * @param settings the settings of the nodes
     * @param section the section about TLS on that port, such as {@code parvi.http.tls}
     */
    public SignedInClient client(Config settings, String section) {
        var builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_MAX);
        NodeSettings.reading(() -> certificates(settings, section))
                .ifPresent(folder -> builder.sslContext(folder.context()));
        var client = builder.build();
        clients.add(client);
        return new SignedInClient(client, token());
    }

    /** Closes all clients that {@link #client} has returned, and aborts their requests. */
    public void closeClients() {
        clients.forEach(HttpClient::shutdownNow);
    }

    boolean hasCertificates() {
        return certificates != null;
    }

    private Optional<TlsFolder> certificates(Config settings, String section) {
        return certificates == null
                ? TlsSettings.from(settings, section).folder()
                : Optional.of(TlsFolder.openForClient(certificates));
    }

    /** Returns the token, or an empty string. It is not an option, because other users of the machine can read the options of a process. */
    private String token() {
        if (tokenFile == null)
            return System.getenv().getOrDefault("PARVI_TOKEN", "").strip();
        try {
            return SavedText.secret(tokenFile).strip();
        } catch (IOException unreadable) {
            throw StartFailure.usage("The token file " + tokenFile + " cannot be read: " + unreadable + ".");
        }
    }
}
