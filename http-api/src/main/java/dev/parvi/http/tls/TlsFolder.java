package dev.parvi.http.tls;

import dev.parvi.http.tls.TlsSettings.ClientCertificates;
import dev.parvi.tasks.BackgroundTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate, the private key and the trusted authorities of a folder. New connections use new files a few seconds after a change.
 * While they are wrong or incomplete, the previous ones remain in use, with a warning in the log. The factory method decides which files are
 * needed, at the start and at each change alike.
 */
public final class TlsFolder {
    private static final Logger LOG = LoggerFactory.getLogger(TlsFolder.class);
    private static final long CHECK_NANOS = Duration.ofSeconds(2).toNanos();
    private static final Duration WARNING_EVERY = Duration.ofMinutes(1);
    /** The stores exist only in memory. */
    private static final char[] NO_PASSWORD = {};

    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    private final Path folder;
    private final Supplier<PemFiles.Text> reader;
    private final SSLContext shared;
    private final String[] ciphers;
    private final BackgroundTask task = BackgroundTask.occasional("certificates");
    private final AtomicLong checkedNanos = new AtomicLong(System.nanoTime());
    private volatile Loaded loaded;
    private String warning = "";
    private Instant warned = Instant.EPOCH;

    private TlsFolder(Path folder, Supplier<PemFiles.Text> reader) {
        this.folder = folder;
        this.reader = reader;
        try {
            this.loaded = load(reader.get());
        } catch (NoClassDefFoundError missing) {
            // The parser is an optional dependency, because it has 9 MB that an application without TLS does not need.
            throw new IllegalArgumentException(
                    folder + " cannot be read without the dependency org.bouncycastle:bcpkix-jdk18on", missing);
        }
        this.shared = new CurrentContext(() -> current().context());
        this.ciphers = Arrays.stream(loaded.context().getDefaultSSLParameters().getCipherSuites())
                .filter(TlsFolder::isModern)
                .toArray(String[]::new);
        // No reason to refuse the start: many load balancers do not verify the certificates of their targets.
        invalidity(loaded).ifPresent(cause -> LOG.warn("Clients will refuse the certificate: {}", cause));
    }

    /** Reads the files of a server that asks for no certificates. Throws an {@link IllegalArgumentException} that names the wrong one. */
    public static TlsFolder open(Path folder) {
        return new TlsFolder(folder, () -> PemFiles.Text.ofServer(folder));
    }

    /** Reads the files of a server that verifies the certificates of its clients, and so needs {@code ca.crt}. */
    public static TlsFolder openWithAuthorities(Path folder) {
        return new TlsFolder(folder, () -> PemFiles.Text.of(folder, true));
    }

    /** Reads the files for connections to servers: authorities, a certificate of this side, or both. Those that exist now remain needed. */
    public static TlsFolder openForClient(Path folder) {
        var authorities = folder.resolve(PemFiles.AUTHORITIES);
        if (!Files.exists(folder.resolve(PemFiles.CERTIFICATE))) return openAuthorities(authorities);
        return Files.exists(authorities) ? openWithAuthorities(folder) : open(folder);
    }

    /** Reads a single file with the authorities of servers. It is read again when it changes, like a folder. */
    public static TlsFolder openAuthorities(Path file) {
        return new TlsFolder(file, () -> PemFiles.Text.ofAuthorities(file));
    }

    /** A snapshot of the files. */
    private record Loaded(PemFiles.Text text, PemFiles files, SSLContext context) {
        X509Certificate certificate() {
            return files.chain().get(0);
        }
    }

    private Loaded load(PemFiles.Text text) {
        var files = PemFiles.parse(text);
        try {
            var context = SSLContext.getInstance("TLS");
            context.init(keyManagers(files), authorities(files), null);
            return new Loaded(text, files, context);
        } catch (IOException | GeneralSecurityException failure) {
            throw new IllegalArgumentException(folder + " cannot be used: " + failure.getMessage(), failure);
        }
    }

    private static KeyManager @Nullable [] keyManagers(PemFiles files) throws IOException, GeneralSecurityException {
        if (files.key() == null) return null;
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, NO_PASSWORD);
        store.setKeyEntry("key", files.key(), NO_PASSWORD, files.chain().toArray(X509Certificate[]::new));
        var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, NO_PASSWORD);
        return factory.getKeyManagers();
    }

    /** A folder that needs no authorities, and has never had any, trusts those of the JDK. */
    private static TrustManager @Nullable [] authorities(PemFiles files) throws IOException, GeneralSecurityException {
        if (files.authorities().isEmpty()) return null;
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, NO_PASSWORD);
        for (var authority : files.authorities()) store.setCertificateEntry("authority-" + store.size(), authority);
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    /** Returns why the certificate is not valid now. */
    private Optional<String> invalidity(Loaded snapshot) {
        return Validity.ofChain(
                        folder.resolve(PemFiles.CERTIFICATE),
                        snapshot.files().chain().stream().limit(1).toList())
                .filter(validity -> !validity.includes(Instant.now()))
                .map(Validity::toString);
    }

    /** Returns the validity of the certificate and of its authority. Looks for new files first, so that wrong ones are reported before a connection needs them. */
    public List<Validity> validities() {
        var files = current().files();
        return Stream.of(
                        Validity.ofChain(folder.resolve(PemFiles.CERTIFICATE), files.chain()),
                        Validity.ofAuthority(folder.resolve(PemFiles.AUTHORITIES), files.authorities(), files.chain()))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Returns whether a cipher suite has forward secrecy and authenticated encryption. Those of TLS 1.3 name no key exchange. */
    private static boolean isModern(String suite) {
        return (suite.startsWith("TLS_ECDHE_") || !suite.contains("_WITH_"))
                && (suite.contains("_GCM_") || suite.contains("_CHACHA20_"));
    }

    /** Returns a context for servers and clients, which always uses the newest files. */
    public SSLContext context() {
        return shared;
    }

    /**
     * Returns a context for connections of this process to its own server. It accepts the certificate of this folder by any host name, and
     * sends none, so that a request does not get the server's identity.
     */
    public SSLContext contextForItself() {
        try {
            var own = SSLContext.getInstance("TLS");
            own.init(
                    null,
                    new TrustManager[] {new OnlyCertificate(() -> current().certificate())},
                    null);
            return own;
        } catch (GeneralSecurityException failure) {
            throw new IllegalStateException(failure);
        }
    }

    /** Returns the parameters of one new connection to a server. */
    public SSLParameters serverParameters(ClientCertificates clients) {
        var parameters = new SSLParameters(ciphers, PROTOCOLS);
        parameters.setUseCipherSuitesOrder(true);
        // Each of the two calls resets the other.
        if (clients == ClientCertificates.REQUIRED) parameters.setNeedClientAuth(true);
        else parameters.setWantClientAuth(clients == ClientCertificates.OPTIONAL);
        return parameters;
    }

    /** Returns an engine for one new connection to a server. */
    public SSLEngine serverEngine(ClientCertificates clients) {
        var engine = shared.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setSSLParameters(serverParameters(clients));
        return engine;
    }

    /** Returns an engine for one new connection to a server with a certificate of the authorities, for any host. */
    public SSLEngine peerEngine(String host, int port) {
        var engine = shared.createSSLEngine(host, port);
        engine.setUseClientMode(true);
        engine.setSSLParameters(new SSLParameters(ciphers, PROTOCOLS));
        return engine;
    }

    /** Returns whether the subject or an alternative name of the certificate is also one of this folder's certificate. */
    public boolean sharesNameWith(X509Certificate other) {
        return !Collections.disjoint(Subject.names(loaded.certificate()), Subject.names(other));
    }

    /**
     * Returns whether the certificate of the other side has expired since its handshake; the caller must then close the connection. The JDK
     * does not check that when it resumes a session. So all sessions that the other side could resume end too, and its next connection can
     * present a new certificate.
     */
    public boolean endIfExpired(SSLSession session) {
        var hasExpired = Subject.certificate(session)
                .filter(certificate -> certificate.getNotAfter().toInstant().isBefore(Instant.now()))
                .isPresent();
        if (hasExpired) forgetSessions();
        return hasExpired;
    }

    /** A ticket cannot be revoked, but a new context cannot read it. */
    private synchronized void forgetSessions() {
        loaded = load(loaded.text());
    }

    /** Reads the files again if they have changed. One caller checks, at most every two seconds; the others go on. */
    private Loaded current() {
        var last = checkedNanos.get();
        var now = System.nanoTime();
        if (now - last > CHECK_NANOS && checkedNanos.compareAndSet(last, now)) refresh();
        return loaded;
    }

    synchronized void refresh() {
        try {
            var text = reader.get().after(loaded.text());
            if (!text.equals(loaded.text())) replace(load(text));
            warning = "";
            task.onSuccess();
        } catch (IllegalArgumentException wrong) {
            var message = String.valueOf(wrong.getMessage());
            task.onLoggedFailure("the previous certificates remain in use: " + message);
            if (warning.equals(message) && Instant.now().isBefore(warned.plus(WARNING_EVERY))) return;
            LOG.warn("The previous certificates remain in use: {}", message);
            warning = message;
            warned = Instant.now();
        }
    }

    private void replace(Loaded next) {
        var invalidity = invalidity(next);
        if (invalidity.isPresent() && invalidity(loaded).isEmpty())
            throw new IllegalArgumentException(invalidity.get());
        var hasNewCertificate = !next.files().chain().equals(loaded.files().chain());
        if (!next.files().authorities().equals(loaded.files().authorities()))
            LOG.info("The authorities in {} were replaced", folder);
        loaded = next;
        if (hasNewCertificate)
            LOG.info(
                    "The certificate in {} was replaced; the new one is valid until {}",
                    folder,
                    next.certificate().getNotAfter().toInstant());
    }
}
