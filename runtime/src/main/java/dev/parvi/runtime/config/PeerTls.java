package dev.parvi.runtime.config;

import dev.parvi.http.tls.TlsFolder;
import dev.parvi.http.tls.TlsSettings.ClientCertificates;
import java.security.cert.X509Certificate;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import scala.Option;

/**
 * TLS between nodes. Both sides need a certificate of the same authority, with a name that is also in the certificate of the other one. So
 * the authority may issue certificates for clients too. Pekko creates the instance by its class name.
 */
public final class PeerTls implements SSLEngineProvider {

    private final TlsFolder folder;

    public PeerTls(ActorSystem system) {
        this.folder = Objects.requireNonNull(NodeSetup.settingsOf(system).peerTls());
    }

    @Override
    public SSLEngine createServerSSLEngine(String hostname, int port) {
        return folder.serverEngine(ClientCertificates.REQUIRED);
    }

    @Override
    public SSLEngine createClientSSLEngine(String hostname, int port) {
        return folder.peerEngine(hostname, port);
    }

    @Override
    public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
        return verify(hostname, session);
    }

    @Override
    public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
        return verify(hostname, session);
    }

    private Option<Throwable> verify(String hostname, SSLSession session) {
        try {
            var peer = (X509Certificate) session.getPeerCertificates()[0];
            if (folder.endIfExpired(session))
                return Option.apply(new SSLException("the certificate of " + hostname + " has expired"));
            return folder.sharesNameWith(peer)
                    ? Option.empty()
                    : Option.apply(new SSLException("the certificate of " + hostname + ", "
                            + peer.getSubjectX500Principal() + ", has no name in common with the one of this node"));
        } catch (SSLPeerUnverifiedException unknown) {
            return Option.apply(unknown);
        }
    }
}
