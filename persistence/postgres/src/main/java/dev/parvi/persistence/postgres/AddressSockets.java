package dev.parvi.persistence.postgres;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import javax.net.SocketFactory;

/** Connects to a chosen address of a name. The driver would only try the first. It still compares certificates with the name. Not for applications. */
public final class AddressSockets extends SocketFactory {
    private final int number;

    /** @param number counts through the addresses of each name, again and again */
    public AddressSockets(String number) {
        this.number = Integer.parseInt(number);
    }

    /** Returns 1 for an unknown name, which the driver then reports. */
    static int countAddresses(String host) {
        try {
            return InetAddress.getAllByName(host).length;
        } catch (UnknownHostException unknown) {
            return 1;
        }
    }

    @Override
    public Socket createSocket() {
        return new Socket() {
            @Override
            public void connect(SocketAddress first, int timeoutMillis) throws IOException {
                super.connect(chosen((InetSocketAddress) first), timeoutMillis);
            }
        };
    }

    private InetSocketAddress chosen(InetSocketAddress first) throws UnknownHostException {
        // A SOCKS proxy resolves the name by itself.
        if (first.isUnresolved()) return first;
        var all = InetAddress.getAllByName(first.getHostString());
        return new InetSocketAddress(all[Math.floorMod(number, all.length)], first.getPort());
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return getDefault().createSocket(host, port);
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return getDefault().createSocket(host, port);
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) throws IOException {
        return getDefault().createSocket(host, port, local, localPort);
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) throws IOException {
        return getDefault().createSocket(host, port, local, localPort);
    }
}
