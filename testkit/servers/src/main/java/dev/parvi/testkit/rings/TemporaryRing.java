package dev.parvi.testkit.rings;

import dev.parvi.persistence.cassandra.server.CassandraOptions;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Servers with a temporary folder for their data. */
public record TemporaryRing(CassandraServers servers, Path folder) implements AutoCloseable {
    /** The tables of each keyspace take heap, also after their test. */
    private static final int SHARED_HEAP_MEGABYTES = 1_024;

    private static final AtomicInteger KEYSPACES = new AtomicInteger();
    private static @Nullable TemporaryRing shared;

    public static TemporaryRing start(int nodes, CassandraOptions options) {
        try {
            var folder = Files.createTempDirectory("parvi-cassandra");
            return new TemporaryRing(CassandraServers.start(nodes, folder, options, progress -> {}), folder);
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot create a folder for Cassandra's data", failure);
        }
    }

    /** Returns the one server that the tests of this JVM share, and that ends with it. Tests must not stop it. */
    public static synchronized TemporaryRing shared() {
        var running = shared;
        if (running == null) {
            running = start(1, CassandraOptions.standard().withHeapMegabytes(SHARED_HEAP_MEGABYTES));
            Runtime.getRuntime().addShutdownHook(new Thread(running::close));
            shared = running;
        }
        return running;
    }

    /** Returns a value for {@code parvi.persistence.store}. The tables do not exist yet. */
    public String url(String keyspace) {
        var contact = servers.contactPoint();
        return "cassandra://" + contact.getHostString() + ":" + contact.getPort() + "/" + keyspace;
    }

    /** Returns the URL of a keyspace that no test of this JVM has used. */
    public String freshUrl() {
        return url("test" + KEYSPACES.incrementAndGet());
    }

    /** Kills the servers, because an orderly stop would only write data that is then deleted. */
    @Override
    public void close() {
        servers.nodes().forEach(CassandraServers.Node::kill);
        try (var files = Files.walk(folder)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) Files.deleteIfExists(file);
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot delete Cassandra's data in " + folder, failure);
        }
    }
}
