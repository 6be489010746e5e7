package dev.parvi.client;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The base URLs of the addresses that a name has. Calls cause the lookups, but never wait for one. Thread-safe.
 *
 * <p>An old address may belong to another program by now. A client that was idle therefore uses the name itself until a new lookup has ended.
 */
final class ServiceAddresses implements Supplier<List<String>> {
    private static final long LOOKUP_EVERY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final URI service;
    private final List<String> byName;
    private final Resolver resolver;
    private final Executor executor;
    private final LongSupplier clock;
    private List<String> found;
    private long lookupNanos;
    private long usedNanos;
    private boolean isLookingUp;

    interface Resolver {
        InetAddress[] addressesOf(String name) throws UnknownHostException;
    }

    ServiceAddresses(URI service, Resolver resolver, Executor executor, LongSupplier clock) {
        this.service = service;
        this.byName = List.of(Nodes.baseOf(service));
        this.resolver = resolver;
        this.executor = executor;
        this.clock = clock;
        this.found = byName;
        this.usedNanos = clock.getAsLong();
        this.lookupNanos = usedNanos - LOOKUP_EVERY_NANOS;
    }

    @Override
    public synchronized List<String> get() {
        var now = clock.getAsLong();
        if (now - usedNanos > VALID_NANOS) found = byName;
        usedNanos = now;
        if (!isLookingUp && now - lookupNanos >= LOOKUP_EVERY_NANOS) {
            isLookingUp = true;
            lookupNanos = now;
            executor.execute(this::lookUp);
        }
        return found;
    }

    /** If it fails, the known addresses remain, so that an outage of the name server stops no calls. */
    private void lookUp() {
        List<String> bases = List.of();
        try {
            bases = Stream.of(resolver.addressesOf(service.getHost()))
                    .map(this::baseOf)
                    .sorted()
                    .toList();
        } catch (UnknownHostException failure) {
            System.getLogger(ParviClient.class.getName())
                    .log(System.Logger.Level.DEBUG, "the nodes were not found", failure);
        } finally {
            synchronized (this) {
                isLookingUp = false;
                if (!bases.isEmpty()) found = bases;
            }
        }
    }

    private String baseOf(InetAddress address) {
        var host = address instanceof Inet6Address ? "[" + address.getHostAddress() + "]" : address.getHostAddress();
        var port = service.getPort() < 0 ? "" : ":" + service.getPort();
        return Nodes.baseOf(URI.create(service.getScheme() + "://" + host + port + service.getRawPath()));
    }
}
