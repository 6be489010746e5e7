package dev.parvi.persistence.sqlite;

import dev.parvi.persistence.PersistenceSettings;
import dev.parvi.persistence.RiskKind;
import dev.parvi.persistence.UnusableStore;
import dev.parvi.protobuf.Risk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteOpenMode;

/**
 * The file of a store, and the configuration of its connections.
 *
 * <p>Only SQLite may open this file within the process: POSIX releases all locks of a process on a file when any of its descriptors is
 * closed. Reading file attributes is safe.
 */
public final class SqliteFile {
    static final String SCHEME = "sqlite:";
    private static final int READER_CACHE_KIB = 2_048;
    private static final int WRITER_CACHE_KIB = 16_384;
    private static final Logger LOG = LoggerFactory.getLogger(SqliteFile.class);
    private static final Set<String> MEMORY_FILE_SYSTEMS = Set.of("tmpfs", "ramfs");
    private static final Set<String> NETWORK_FILE_SYSTEMS =
            Set.of("nfs", "nfs4", "cifs", "smb3", "smbfs", "9p", "afs", "ceph", "fuse.sshfs", "fuse.glusterfs");

    private final Path path;
    private final PersistenceSettings settings;

    SqliteFile(Path path, PersistenceSettings settings) {
        this.path = path;
        this.settings = settings;
    }

    /** Returns the file of a URL. */
    static Path pathOf(String url) {
        try {
            if (url.length() > SCHEME.length())
                return Path.of(url.substring(SCHEME.length())).toAbsolutePath().normalize();
        } catch (InvalidPathException malformed) {
            throw UnusableStore.ofSetting("parvi.persistence.store names no file: " + malformed.getMessage());
        }
        throw UnusableStore.ofSetting(
                "parvi.persistence.store is \"" + url + "\" and names no file: use sqlite:<file>");
    }

    Path path() {
        return path;
    }

    Path log() {
        return path.resolveSibling(path.getFileName() + "-wal");
    }

    Duration busyTimeout() {
        return settings.busyTimeout();
    }

    /** Creates the folder and syncs its parents, so that it survives a power loss. */
    void createFolder() {
        var folder = path.getParent();
        if (folder == null || Files.isDirectory(path))
            throw new UnusableStore(
                    path + " is a folder: name a file in it, such as sqlite:" + path.resolve("parvi.db"));
        try {
            if (!Files.isDirectory(folder)) {
                Files.createDirectories(folder);
                for (var parent = folder.getParent();
                        parent != null && Files.isReadable(parent);
                        parent = parent.getParent()) sync(parent);
            }
        } catch (IOException refused) {
            throw new UnusableStore("the folder " + folder + " of the store cannot be created: " + refused, refused);
        }
        if (!Files.isWritable(folder))
            throw new UnusableStore("the folder " + folder + " is not writable, but the store needs it for its log");
        if (Files.exists(path) && !Files.isWritable(path)) throw new UnusableStore(path + " is not writable");
    }

    /** SQLite does not detect network file systems: locks appear to work there, but do not exclude other machines. */
    Risk durability() {
        try {
            var type = Files.getFileStore(path).type();
            if (isNetworkFileSystem(type) || MEMORY_FILE_SYSTEMS.contains(type))
                return RiskKind.UNSYNCED_COMMITS.found(
                        path
                                + (isNetworkFileSystem(type)
                                        ? " is on a network file system (" + type + "), whose locks are not reliable"
                                        : " is in memory (" + type + ")")
                                + ": acknowledged events can be lost",
                        "Use a local disk, or a PostgreSQL or Cassandra store.");
            return RiskKind.UNSYNCED_COMMITS.absent("commits are synced to disk");
        } catch (IOException unknown) {
            return RiskKind.UNCHECKED.found(
                    "the file system of " + path + " is unknown", "Make sure that it is a local disk.");
        }
    }

    static boolean isNetworkFileSystem(String type) {
        return NETWORK_FILE_SYSTEMS.contains(type.toLowerCase(Locale.ROOT));
    }

    /** Opens the writer's connection. SQLite waits during the setup, because other processes may open the file at the same time. */
    Connection openWriter() throws SQLException {
        var connection = open(settings.busyTimeout().toMillis());
        execute(connection, "PRAGMA cache_size = -" + WRITER_CACHE_KIB);
        return connection;
    }

    Connection openReader() throws SQLException {
        var connection = open(settings.busyTimeout().toMillis());
        execute(connection, "PRAGMA cache_size = -" + READER_CACHE_KIB);
        execute(connection, "PRAGMA query_only = 1");
        return connection;
    }

    /** Opens the connection for checkpoints, which must not delay the writer while a reader is slow. */
    Connection openUpkeep(Duration busyTimeout) throws SQLException {
        return open(busyTimeout.toMillis());
    }

    /** Opens the connection for migrations. It waits for other processes that open the file at the same time. */
    Connection openFirst() throws SQLException {
        return open(settings.busyTimeout().toMillis());
    }

    /** Returns a key that differs if another file has replaced this one. */
    Object identity() throws IOException {
        var key = Files.readAttributes(path, java.nio.file.attribute.BasicFileAttributes.class)
                .fileKey();
        return key == null ? path : key;
    }

    private Connection open(long busyMillis) throws SQLException {
        var config = new SQLiteConfig();
        config.setGetGeneratedKeys(false);
        // The driver synchronizes all calls of a connection itself.
        config.setOpenMode(SQLiteOpenMode.NOMUTEX);
        config.setBusyTimeout((int) Math.min(busyMillis, Integer.MAX_VALUE));
        // The driver interprets the part after a question mark in a plain path as options, so the path is passed as a
        // URI.
        var connection = config.createConnection("jdbc:sqlite:" + path.toUri());
        try {
            // The driver would try to begin and commit a transaction after each statement. SQLite itself still commits
            // every statement outside of BEGIN and COMMIT.
            connection.unwrap(SQLiteConnection.class).getConnectionConfig().setAutoCommit(false);
            execute(connection, "PRAGMA synchronous = FULL");
            execute(connection, "PRAGMA fullfsync = 1");
            execute(connection, "PRAGMA checkpoint_fullfsync = 1");
            execute(connection, "PRAGMA wal_autocheckpoint = 0");
            execute(connection, "PRAGMA journal_size_limit = " + settings.walBytesMax());
            return connection;
        } catch (SQLException failure) {
            connection.close();
            throw failure;
        }
    }

    public static void execute(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Windows cannot open a folder. */
    private static void sync(Path folder) throws IOException {
        if (!folder.getFileSystem().supportedFileAttributeViews().contains("posix")) return;
        try (var channel = FileChannel.open(folder, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
