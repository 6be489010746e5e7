package dev.parvi.client;

import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Makes connections to addresses announce a name, and check the certificate against it alone. A name in {@link SSLParameters} would not do: the JDK
 * then also accepts a certificate for the address.
 */
final class ServiceTls extends SSLContextSpi {
    private final SSLContext context;
    private final String name;

    private ServiceTls(SSLContext context, String name) {
        this.context = context;
        this.name = name;
    }

    /** @param chosen null for the context of the JVM */
    static SSLContext of(@Nullable SSLContext chosen, String name) {
        try {
            var context = chosen == null ? SSLContext.getDefault() : chosen;
            // A final dot ends a search in the DNS, but is no part of a name in TLS.
            var spi = new ServiceTls(context, name.replaceFirst("\\.$", ""));
            return new SSLContext(spi, context.getProvider(), context.getProtocol()) {};
        } catch (NoSuchAlgorithmException failure) {
            throw new IllegalStateException("the JVM has no usable settings for TLS", failure);
        }
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(String address, int port) {
        return context.createSSLEngine(name, port);
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
        return context.createSSLEngine(name, -1);
    }

    @Override
    protected SSLParameters engineGetDefaultSSLParameters() {
        return context.getDefaultSSLParameters();
    }

    @Override
    protected SSLParameters engineGetSupportedSSLParameters() {
        return context.getSupportedSSLParameters();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
        return context.getClientSessionContext();
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
        return context.getServerSessionContext();
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
        throw new UnsupportedOperationException("the HTTP client uses engines");
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
        throw new UnsupportedOperationException("the HTTP client uses engines");
    }

    @Override
    protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
        throw new UnsupportedOperationException("the context is already initialized");
    }
}
