package dev.parvi.testkit.cassandra;

import dev.parvi.persistence.cassandra.server.CassandraOptions;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import dev.parvi.testkit.rings.TemporaryRing;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that provides a real Cassandra: {@code @RegisterExtension static final Cassandra CASSANDRA = Cassandra.nodes(1);}. The
 * servers start with the first test class that needs them. Test classes with the same number of nodes share them, and they stop after the
 * last test of the JVM. A test that kills or freezes nodes needs servers {@link #ofItsOwn}.
 *
 * <p>If Cassandra cannot start, for example without a JDK 17, the test fails with a message that says what is missing.
 *
 * <p>The extension is in {@code parvi-testkit-servers}. It needs a JDK 17, which the environment variable {@code JAVA_HOME_17} can name, and
 * Cassandra's jars. Name their folder with {@code -Dparvi.cassandra.lib=FOLDER}. In a clone of Parvi,
 * {@code ./mvnw -pl testkit/servers -am -Dmaven.test.skip -Dservers.phase=package package} puts the jars into
 * {@code testkit/servers/target/cassandra}.
 */
public final class Cassandra implements BeforeAllCallback, BeforeEachCallback {
    private static final ExtensionContext.Namespace NAMESPACE = ExtensionContext.Namespace.create(Cassandra.class);

    private final int nodes;
    private final CassandraOptions options;
    private final boolean isShared;
    private volatile @Nullable TemporaryRing ring;

    private Cassandra(int nodes, CassandraOptions options, boolean isShared) {
        this.nodes = nodes;
        this.options = options;
        this.isShared = isShared;
    }

    /** Uses one or three nodes that other test classes share. Each class should use its own keyspaces. */
    public static Cassandra nodes(int nodes) {
        if (nodes != 1 && nodes != 3) throw new IllegalArgumentException("a ring has 1 or 3 nodes, not " + nodes);
        return new Cassandra(nodes, CassandraOptions.standard(), true);
    }

    /**
     * Starts the same number of nodes for this test alone, which may then kill or freeze them. They stop with the class, or with the test
     * if the field is not static.
     */
    public Cassandra ofItsOwn() {
        return new Cassandra(nodes, options, false);
    }

    /** Starts servers with these options for this test alone. */
    public Cassandra with(CassandraOptions chosen) {
        return new Cassandra(nodes, chosen, false);
    }

    /** Returns a value for {@code parvi.persistence.store}. The tables do not exist yet: migrate, or set {@code auto-migrate}. */
    public String url(String keyspace) {
        return ring().url(keyspace);
    }

    /** Returns the URL of a keyspace that no test of this JVM has used. */
    public String freshUrl() {
        return ring().freshUrl();
    }

    /** Returns the servers, which can be killed, frozen, thawed and restarted. */
    public List<CassandraServers.Node> nodes() {
        return servers().nodes();
    }

    public CassandraServers servers() {
        return ring().servers();
    }

    private TemporaryRing ring() {
        var started = ring;
        if (started == null)
            throw new IllegalStateException(
                    "Cassandra is started by JUnit: annotate the field with @RegisterExtension");
        return started;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        start(context);
    }

    /** Needed for fields that are not static. */
    @Override
    public void beforeEach(ExtensionContext context) {
        start(context);
    }

    private void start(ExtensionContext context) {
        var store = (isShared ? context.getRoot() : context).getStore(NAMESPACE);
        Object key = isShared ? nodes : this;
        ring = store.getOrComputeIfAbsent(key, absent -> TemporaryRing.start(nodes, options), TemporaryRing.class);
    }
}
