package dev.parvi.runtime.config;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;

/** Checks whether a node can listen on a host and port, and formats them for URLs. */
public final class Ports {
    private static final int PRIVILEGED_MAX = 1023;

    private Ports() {}

    /**
     * Throws {@link StartFailure} if this machine cannot listen on the host and port.
     *
     * @param port the port, or 0 for any free one
     * @param key the prefix of the settings, without {@code .host} and {@code .port}
     */
    public static void requireFree(String host, int port, String key) {
        requireFree(host, key + ".host", port, key + ".port");
    }

    static void requireFree(String host, String hostKey, int port, String portKey) {
        var forwarded = hostKey.equals("parvi.node.host") ? ", or set parvi.node.bind-host if it is forwarded" : "";
        if (!canListen(resolved(host, hostKey), 0))
            throw StartFailure.of(
                    StartFailure.Exit.MACHINE,
                    hostKey + " " + host + " is not an address of this machine: choose another one" + forwarded + ".");
        if (port != 0 && !canListen(resolved(host, hostKey), port)) throw taken(host, port, portKey);
    }

    public static void requireFreeForGrpc(String host, int port) {
        if (!canListen(resolved(host, "parvi.http.host"), port))
            throw StartFailure.of(
                    StartFailure.Exit.MACHINE,
                    "The port " + port + " of " + host + " is in use: choose another one with parvi.http.grpc-port.");
    }

    private static InetAddress resolved(String host, String key) {
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            throw StartFailure.of(
                    StartFailure.Exit.MACHINE,
                    key + " " + host + " is unknown to this machine: correct the name, or use an address.");
        }
    }

    private static boolean canListen(InetAddress host, int port) {
        try (var socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(host, port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    public static StartFailure inUse(String host, int port, String key) {
        return taken(host, port, key + ".port");
    }

    private static StartFailure taken(String host, int port, String key) {
        return StartFailure.of(
                StartFailure.Exit.MACHINE,
                "Port " + port + " on " + host + " is taken by another process"
                        + (port <= PRIVILEGED_MAX ? ", or reserved for the system administrator" : "")
                        + ": choose another with " + key + ", or 0 for a free one.");
    }

    /** Returns the URL of a server, with 0.0.0.0 if it listens on all addresses. */
    public static String url(String scheme, InetSocketAddress address) {
        return url(scheme, address, "0.0.0.0");
    }

    /** Returns the URL of a server, with the given host if it listens on all addresses. */
    public static String url(String scheme, InetSocketAddress address, String everywhere) {
        var host = address.getAddress().isAnyLocalAddress()
                ? everywhere
                : address.getAddress().getHostAddress();
        return scheme + "://" + hostAndPort(host, address.getPort());
    }

    /** Returns the host and the port as they are written in a URL. */
    public static String hostAndPort(String host, int port) {
        return urlHost(host) + ":" + port;
    }

    /**
     * Returns the host as it is written in a URL. An IPv6 address is in brackets and always has the same spelling, because nodes compare it
     * as text.
     */
    public static String urlHost(String host) {
        if (host.indexOf(':') < 0) return host;
        try {
            var address = InetAddress.getByName(host).getHostAddress();
            return address.indexOf(':') < 0 ? address : "[" + address.replaceFirst("(^|:)(0(:|$)){2,}", "::") + "]";
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(host + " is not an IPv6 address", e);
        }
    }
}
