package dev.parvi.servers.postgres;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static dev.parvi.servers.UnixProcesses.signal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A real PostgreSQL server on this machine, in a temporary folder and on a free port of 127.0.0.1. It syncs like a production server. The
 * server and its data are removed when it is closed, and at the latest when this process ends for any reason. Methods return when their
 * effect is complete, and throw {@link PostgresServerFailure} if they fail.
 */
public final class PostgresServer implements AutoCloseable {
    public static final String USER = "parvi";
    public static final String PASSWORD = "only-for-tests";

    private static final String HOST = "127.0.0.1";
    private static final String DATABASE = "postgres";

    /** Below the range for outgoing connections, because the port must still be free when the server restarts. */
    private static final int PORT_MIN = 18_000;

    private static final int PORT_MAX = 32_000;
    private static final int PORTS_TRIED = 200;

    /** Processes of a killed server may still be ending when it starts again. */
    private static final Pattern STILL_RUNNING = Pattern.compile("still in use|already exists|already in use");

    private static final AtomicInteger SCHEMAS = new AtomicInteger();
    private static @Nullable PostgresServer shared;

    private final PostgresPrograms programs;
    private final Path folder;
    private final Watcher watcher;
    private final int port;
    private volatile @Nullable Process process;

    private PostgresServer(PostgresPrograms programs) throws IOException {
        this.programs = programs;
        folder = Files.createTempDirectory("parvi-postgres");
        watcher = Watcher.over(folder);
        port = freePort();
    }

    /**
     * Returns what must be installed to start a server, such as a Debian package, or an empty string. The system property {@code
     * parvi.postgres.lib} replaces Debian's folder.
     */
    public static String missing() {
        return PostgresPrograms.missing();
    }

    /**
     * Returns the server that all tests of this JVM share. Tests must not stop it, and should use their own {@link #freshSchema schemas}.
     */
    public static synchronized PostgresServer shared() {
        var running = shared;
        if (running == null) {
            running = startNew();
            shared = running;
        }
        return running;
    }

    /**
     * Starts a separate server, which may be stopped. Returns when it accepts connections.
     *
     * @param options as in {@link #start}
     */
    public static PostgresServer startNew(String... options) {
        return startWith(PostgresServer::initialize, options);
    }

    /** Starts a standby with a copy of this server's data. It is synchronous if {@code synchronous_standby_names} is {@code *} on this server. */
    public PostgresServer startStandby() {
        return startWith(standby -> standby.copy(this));
    }

    private static PostgresServer startWith(Consumer<PostgresServer> createData, String... options) {
        var programs = PostgresPrograms.find().orElseThrow(() -> new PostgresServerFailure("Missing: " + missing()));
        try {
            var server = new PostgresServer(programs);
            try {
                server.prepareFolder();
                createData.accept(server);
                server.start(options);
                return server;
            } catch (RuntimeException failure) {
                server.close();
                throw failure;
            }
        } catch (IOException failure) {
            throw new PostgresServerFailure("cannot create a folder for PostgreSQL's data", failure);
        }
    }

    private void prepareFolder() {
        try {
            PostgresPrograms.giveToServer(folder);
            Files.writeString(passwordFile(), PASSWORD);
        } catch (IOException failure) {
            throw new PostgresServerFailure("cannot prepare the folder for PostgreSQL's data", failure);
        }
    }

    private void initialize() {
        // With SCRAM, the driver would spend most of the time of a short test on the password.
        var arguments =
                List.of("-D", data(), "-U", USER, "-A", "password", "--pwfile=" + passwordFile(), "-E", "UTF8", "-N");
        if (PostgresPrograms.ended(begun("initdb", arguments)) != 0)
            throw new PostgresServerFailure("initdb failed: " + logged());
    }

    private void copy(PostgresServer primary) {
        var source = "host=" + HOST + " port=" + primary.port + " user=" + USER + " password=" + PASSWORD;
        var arguments = List.of("-D", data(), "-d", source, "--write-recovery-conf", "--checkpoint=fast", "--no-sync");
        if (PostgresPrograms.ended(begun("pg_basebackup", arguments)) != 0)
            throw new PostgresServerFailure("pg_basebackup failed: " + logged());
    }

    /** Kills this server, replaces its data with a copy of the primary's, and starts it as a standby on the same port. */
    public void follow(PostgresServer primary) {
        kill();
        remove(Path.of(data()));
        copy(primary);
        start();
    }

    /** Makes this standby a primary, with the WAL that it has received. */
    public void promote() {
        if (PostgresPrograms.ended(begun("pg_ctl", List.of("promote", "--wait", "-D", data()))) != 0)
            throw new PostgresServerFailure(this + " was not promoted: " + logged());
    }

    /** Stops the server, moves its data into a new one with {@code pg_upgrade}, and starts that on the same port. */
    public void upgrade() {
        signal("INT", List.of(running().toHandle()));
        PostgresPrograms.ended(running());
        var old = folder.resolve("old");
        if (!Path.of(data()).toFile().renameTo(old.toFile()))
            throw new PostgresServerFailure("cannot move the data of " + this);
        initialize();
        var bin = Path.of(programs.asClient("postgres").command().get(0)).getParent();
        var upgrade = programs.asServer(
                folder, "pg_upgrade", List.of("-b", "" + bin, "-d", "" + old, "-D", data(), "-U", USER, "--link"));
        upgrade.environment().put("PGPASSWORD", PASSWORD);
        if (PostgresPrograms.ended(PostgresPrograms.begun(upgrade.redirectOutput(logFile()))) != 0)
            throw new PostgresServerFailure("pg_upgrade failed: " + logged());
        remove(old);
        start();
    }

    /** Returns a schema name that is unique in this process. */
    public static String freshSchema() {
        return "s" + SCHEMAS.incrementAndGet();
    }

    public int port() {
        return port;
    }

    /** Returns a value for {@code parvi.persistence.store}, with the user but without the password. */
    public String url() {
        return "postgres://" + USER + "@" + HOST + ":" + port + "/" + DATABASE;
    }

    /** Returns the file with the password. It exists until the server is closed. */
    public Path passwordFile() {
        return folder.resolve("password");
    }

    /** Opens a connection for queries of a test. */
    public Connection connect() throws SQLException {
        var source = new PGSimpleDataSource();
        source.setServerNames(new String[] {HOST});
        source.setPortNumbers(new int[] {port});
        source.setDatabaseName(DATABASE);
        source.setUser(USER);
        source.setPassword(PASSWORD);
        source.setConnectTimeout(2);
        source.setApplicationName("parvi-test");
        return source.getConnection();
    }

    public void execute(String sql) throws SQLException {
        try (var connection = connect();
                var statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Returns the first value of a query. */
    public String query(String sql) throws SQLException {
        try (var connection = connect();
                var statement = connection.createStatement();
                var rows = statement.executeQuery(sql)) {
            rows.next();
            return String.valueOf(rows.getString(1));
        }
    }

    /** Writes a schema without its data as SQL. */
    public void dumpEmpty(String schema, Path file) {
        runClient("pg_dump", "--schema-only", "-n", schema, "-f", file.toString());
    }

    /** Writes a schema with its data as SQL. */
    public void dump(String schema, Path file) {
        runClient("pg_dump", "-n", schema, "-f", file.toString());
    }

    /** Executes an SQL file, such as a dump of another server. */
    public void restore(Path file) {
        runClient("psql", "-q", "-v", "ON_ERROR_STOP=1", "-f", file.toString());
    }

    private void runClient(String program, String... arguments) {
        var connecting = List.of("-h", HOST, "-U", USER, "-d", DATABASE, "-p", "" + port);
        var asking = programs.asClient(program, arguments);
        asking.command().addAll(1, connecting);
        asking.environment().put("PGPASSWORD", PASSWORD);
        if (PostgresPrograms.ended(PostgresPrograms.begun(asking.redirectOutput(logFile()))) != 0)
            throw new PostgresServerFailure(program + " failed: " + logged());
    }

    /**
     * Starts a stopped server with its existing data, and returns when it accepts connections.
     *
     * @param options further options of {@code postgres}, such as {@code -c fsync=off}
     */
    public void start(String... options) {
        if (isAlive()) throw new PostgresServerFailure(this + " is already running");
        var arguments = new ArrayList<>(List.of("-D", data(), "-p", "" + port, "-k", folder.toString(), "-h", HOST));
        arguments.addAll(List.of(options));
        var end = System.nanoTime() + WAIT_MAX.toNanos();
        while (true) {
            var logOffset = logged().length();
            process = begun("postgres", arguments);
            while (isAlive()) {
                try {
                    connect().close();
                    return;
                } catch (SQLException notYet) {
                    pauseUntil(end);
                }
            }
            var why = logged().substring(logOffset);
            if (!STILL_RUNNING.matcher(why).find()) throw new PostgresServerFailure(this + " ended at once: " + why);
            pauseUntil(end);
        }
    }

    private void pauseUntil(long end) {
        if (System.nanoTime() > end)
            throw new PostgresServerFailure(this + " does not accept connections within " + WAIT_MAX + ": " + logged());
        try {
            Thread.sleep(50);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new PostgresServerFailure("interrupted while PostgreSQL was starting", interrupted);
        }
    }

    public boolean isAlive() {
        var running = process;
        return running != null && running.isAlive();
    }

    /** Returns the id of the main process, which runs or ran last. */
    public long pid() {
        return running().pid();
    }

    /** Ends all processes of the server with {@code kill -9}. Does nothing if the server does not run. */
    public void kill() {
        if (!isAlive()) return;
        var all = stopped();
        signal("KILL", all);
        PostgresPrograms.ended(running());
    }

    /** Stops all processes of the server with {@code kill -STOP}. Connections stay open without answers. */
    public void freeze() {
        stopped();
    }

    /** Stops one process of the server, such as the writer of its log. */
    public void freeze(long pid) {
        signal("STOP", processes().stream().filter(each -> each.pid() == pid).toList());
    }

    public void thaw() {
        signal("CONT", processes());
    }

    /** Stops the main process before it lists the others, so that no new one can start in between. */
    private List<ProcessHandle> stopped() {
        signal("STOP", List.of(running().toHandle()));
        var all = processes();
        signal("STOP", all);
        return all;
    }

    private List<ProcessHandle> processes() {
        var all = new ArrayList<>(List.of(running().toHandle()));
        running().descendants().forEach(all::add);
        return all;
    }

    private Process running() {
        var running = process;
        if (running == null) throw new IllegalStateException("the server was never started");
        return running;
    }

    private Process begun(String program, List<String> arguments) {
        return PostgresPrograms.begun(
                programs.asServer(folder, program, arguments).redirectOutput(logFile()));
    }

    private ProcessBuilder.Redirect logFile() {
        return ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile());
    }

    private String data() {
        return folder.resolve("data").toString();
    }

    /** Returns the server's log, for failure messages of tests. */
    public String logged() {
        try {
            return Files.readString(folder.resolve("log"));
        } catch (IOException none) {
            return "";
        }
    }

    /** Kills the server and removes its data. */
    @Override
    public void close() {
        if (!Files.exists(folder)) return;
        kill();
        watcher.close();
        remove(folder);
    }

    private void remove(Path tree) {
        try (var files = Files.walk(tree)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) Files.deleteIfExists(file);
        } catch (IOException failure) {
            throw new PostgresServerFailure("cannot remove the data of " + this, failure);
        }
    }

    private static int freePort() throws IOException {
        for (var attempt = 1; attempt < PORTS_TRIED; attempt++) {
            var port = ThreadLocalRandom.current().nextInt(PORT_MIN, PORT_MAX);
            try (var socket = new ServerSocket(port, 1, InetAddress.getByName(HOST))) {
                return socket.getLocalPort();
            } catch (IOException taken) {
                continue;
            }
        }
        throw new PostgresServerFailure("no port is free on " + HOST);
    }

    @Override
    public String toString() {
        return "PostgreSQL at " + HOST + ":" + port;
    }
}
