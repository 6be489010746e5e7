package dev.parvi.persistence.cassandra.connection;

import com.datastax.oss.driver.api.core.AllNodesFailedException;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.ProtocolVersion;
import com.datastax.oss.driver.api.core.auth.AuthenticationException;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.ProgrammaticDriverConfigLoaderBuilder;
import com.datastax.oss.driver.internal.core.config.typesafe.DefaultDriverConfigLoader;
import com.datastax.oss.driver.internal.core.config.typesafe.DefaultProgrammaticDriverConfigLoaderBuilder;
import com.datastax.oss.driver.internal.core.loadbalancing.DcInferringLoadBalancingPolicy;
import com.datastax.oss.driver.internal.core.loadbalancing.DefaultLoadBalancingPolicy;
import com.datastax.oss.driver.internal.core.retry.DefaultRetryPolicy;
import com.datastax.oss.driver.internal.core.specex.ConstantSpeculativeExecutionPolicy;
import com.datastax.oss.driver.internal.core.ssl.DefaultSslEngineFactory;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.parvi.persistence.UnusableStore;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.SSLException;

/**
 * A connection to tables outside the event store. It uses the address of a URL, and the user, the TLS settings and the time limits of
 * {@code parvi.persistence.cassandra}.
 */
public final class CassandraConnection implements AutoCloseable {
    private static final int REQUESTS_A_CONNECTION = 4_096;
    private static final String UNSUPPORTED =
            "Parvi needs Apache Cassandra 4.1 or newer, and does not support ScyllaDB, Amazon Keyspaces, Cosmos DB or Astra";

    private final CqlSession session;
    private final String keyspace;

    private CassandraConnection(CqlSession session, String keyspace) {
        this.session = session;
        this.keyspace = keyspace;
    }

    /**
     * Connects to {@code cassandra://<host>:<port>/<keyspace>}. Throws {@link UnusableStore} with one sentence if that fails.
     *
     * @param name the name of the URL in error messages
     */
    public static CassandraConnection open(String url, String name, Config config) {
        var parsed = CassandraUrl.parse(url, name);
        var settings = CassandraSettings.from(config);
        return new CassandraConnection(connect(parsed, settings, config(settings)), parsed.keyspace());
    }

    /** Returns the session. By default, its requests use the quorum of {@code parvi.persistence.cassandra.scope}. */
    public CqlSession session() {
        return session;
    }

    /** Returns the keyspace, or an empty string if the URL contains none. */
    public String keyspace() {
        return keyspace;
    }

    @Override
    public void close() {
        session.close();
    }

    /**
     * Opens a session for one keyspace. By default, the driver would read the schema of all keyspaces of the cluster, and again after every
     * change to any of them. Throws {@link UnusableStore} with one sentence if it cannot connect.
     */
    public static CqlSession openSession(CassandraUrl url, String keyspace, CassandraSettings settings) {
        // Cassandra stores unquoted names in lower case.
        var own = List.of(keyspace.toLowerCase(Locale.ROOT));
        var config = config(settings).withStringList(DefaultDriverOption.METADATA_SCHEMA_REFRESHED_KEYSPACES, own);
        var session = new ReopeningSession(
                () -> connect(url, settings, config),
                () -> List.of(settings.login().password(), settings.tls().changedMillis()));
        if (session.getContext().getProtocolVersion().getCode() >= ProtocolVersion.V5.getCode()) return session;
        session.close();
        throw new UnusableStore(
                "the server at " + url.addresses() + " lacks version 5 of Cassandra's protocol: " + UNSUPPORTED);
    }

    private static CqlSession connect(
            CassandraUrl url, CassandraSettings settings, ProgrammaticDriverConfigLoaderBuilder config) {
        var builder = WholeFrames.sessionBuilder()
                .withApplicationName("parvi")
                .withConfigLoader(config.build())
                .addContactPoints(url.resolve());
        if (!settings.login().user().isEmpty())
            builder.withAuthCredentials(
                    settings.login().user(), settings.login().password());
        try {
            return builder.build();
        } catch (AllNodesFailedException failure) {
            throw new UnusableStore(sentence(url, failure), failure);
        } catch (DriverException | IllegalArgumentException | IllegalStateException failure) {
            var root = root(failure);
            throw new UnusableStore(
                    "no session with Cassandra: " + failure.getMessage() + (root == failure ? "" : ": " + root),
                    failure);
        }
    }

    private static ProgrammaticDriverConfigLoaderBuilder config(CassandraSettings settings) {
        // The usual builder also reads application.conf, where an application configures sessions of its own.
        var config = new DefaultProgrammaticDriverConfigLoaderBuilder(
                () -> ConfigFactory.defaultReference(CqlSession.class.getClassLoader()),
                DefaultDriverConfigLoader.DEFAULT_ROOT_PATH);
        setTimes(config, settings);
        setRouting(config, settings);
        config.withInt(DefaultDriverOption.CONNECTION_MAX_REQUESTS, REQUESTS_A_CONNECTION)
                .withBoolean(DefaultDriverOption.REQUEST_LOG_WARNINGS, false)
                .withBoolean(DefaultDriverOption.NETTY_DAEMON, true)
                // System properties of the driver must not cause it to repeat an append.
                .withClass(DefaultDriverOption.RETRY_POLICY_CLASS, DefaultRetryPolicy.class)
                .withBoolean(DefaultDriverOption.REQUEST_DEFAULT_IDEMPOTENCE, false);
        setHedging(config, settings);
        if (settings.tls().enabled()) setTls(config, settings.tls());
        return config;
    }

    private static void setTimes(ProgrammaticDriverConfigLoaderBuilder config, CassandraSettings settings) {
        config.withDuration(DefaultDriverOption.REQUEST_TIMEOUT, settings.requestTimeout())
                .withDuration(DefaultDriverOption.CONNECTION_CONNECT_TIMEOUT, settings.connectTimeout())
                .withDuration(DefaultDriverOption.CONNECTION_INIT_QUERY_TIMEOUT, settings.connectTimeout())
                .withDuration(DefaultDriverOption.CONTROL_CONNECTION_TIMEOUT, settings.connectTimeout())
                .withDuration(DefaultDriverOption.HEARTBEAT_INTERVAL, Duration.ofSeconds(5))
                .withDuration(DefaultDriverOption.HEARTBEAT_TIMEOUT, settings.requestTimeout())
                .withDuration(DefaultDriverOption.RECONNECTION_BASE_DELAY, Duration.ofMillis(250))
                .withDuration(DefaultDriverOption.RECONNECTION_MAX_DELAY, Duration.ofSeconds(2))
                // Migration changes the schema one statement at a time, and reads the metadata immediately.
                .withDuration(DefaultDriverOption.METADATA_SCHEMA_WINDOW, Duration.ofMillis(20))
                .withString(DefaultDriverOption.NETTY_IO_SHUTDOWN_UNIT, "MILLISECONDS")
                .withInt(DefaultDriverOption.NETTY_IO_SHUTDOWN_QUIET_PERIOD, 50)
                .withInt(DefaultDriverOption.NETTY_IO_SHUTDOWN_TIMEOUT, 5_000)
                .withString(DefaultDriverOption.NETTY_ADMIN_SHUTDOWN_UNIT, "MILLISECONDS")
                .withInt(DefaultDriverOption.NETTY_ADMIN_SHUTDOWN_QUIET_PERIOD, 50)
                .withInt(DefaultDriverOption.NETTY_ADMIN_SHUTDOWN_TIMEOUT, 5_000);
    }

    /** Configures speculative executions. The driver uses them only for idempotent statements, which appends never are. */
    private static void setHedging(ProgrammaticDriverConfigLoaderBuilder config, CassandraSettings settings) {
        config.withClass(
                        DefaultDriverOption.SPECULATIVE_EXECUTION_POLICY_CLASS,
                        ConstantSpeculativeExecutionPolicy.class)
                .withInt(DefaultDriverOption.SPECULATIVE_EXECUTION_MAX, 2)
                .withDuration(DefaultDriverOption.SPECULATIVE_EXECUTION_DELAY, settings.askAnotherAfter());
    }

    /** Configures routing. Requests are never sent to nodes of other datacenters. */
    private static void setRouting(ProgrammaticDriverConfigLoaderBuilder config, CassandraSettings settings) {
        var scope = settings.scope();
        config.withString(
                        DefaultDriverOption.REQUEST_CONSISTENCY, scope.quorum().name())
                .withString(
                        DefaultDriverOption.REQUEST_SERIAL_CONSISTENCY,
                        scope.serial().name())
                .withInt(DefaultDriverOption.LOAD_BALANCING_DC_FAILOVER_MAX_NODES_PER_REMOTE_DC, 0);
        if (settings.datacenter().isEmpty())
            config.withClass(DefaultDriverOption.LOAD_BALANCING_POLICY_CLASS, DcInferringLoadBalancingPolicy.class);
        else
            config.withClass(DefaultDriverOption.LOAD_BALANCING_POLICY_CLASS, DefaultLoadBalancingPolicy.class)
                    .withString(DefaultDriverOption.LOAD_BALANCING_LOCAL_DATACENTER, settings.datacenter());
    }

    private static void setTls(ProgrammaticDriverConfigLoaderBuilder config, CassandraSettings.Tls tls) {
        config.withClass(DefaultDriverOption.SSL_ENGINE_FACTORY_CLASS, DefaultSslEngineFactory.class)
                .withBoolean(DefaultDriverOption.SSL_HOSTNAME_VALIDATION, tls.verifyHost());
        if (tls.truststore().isEmpty()) return;
        config.withString(DefaultDriverOption.SSL_TRUSTSTORE_PATH, tls.truststore())
                .withString(DefaultDriverOption.SSL_TRUSTSTORE_PASSWORD, tls.truststorePassword());
    }

    private static String sentence(CassandraUrl url, AllNodesFailedException failure) {
        var causes =
                failure.getAllErrors().values().stream().flatMap(List::stream).toList();
        for (var cause : causes)
            if (cause instanceof AuthenticationException refused)
                return "Cassandra refuses the login of parvi.persistence.cassandra.user: " + refused.getMessage();
        for (var cause : causes)
            if (root(cause) instanceof SSLException || root(cause) instanceof GeneralSecurityException)
                return "no TLS with Cassandra at " + url.addresses() + ", see parvi.persistence.cassandra.tls: "
                        + root(cause).getMessage();
        return "no node of Cassandra answers at " + url.addresses()
                + ": is it running, and is that its native_transport_port? (parvi dev cassandra starts one)";
    }

    private static Throwable root(Throwable failure) {
        var cause = failure.getCause();
        return cause == null ? failure : root(cause);
    }
}
