package dev.parvi.persistence.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.net.URLDecoder;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A URL of libpq or of JDBC. No message quotes it, because a password with characters that are not encoded may be in any part.
 *
 * @param user empty if the URL has none, as is the password
 * @param properties those of the driver
 */
record PostgresUrl(
        String user, String password, List<Server> servers, String database, Map<String, String> properties) {
    static final String SCHEME = "postgres:";

    private static final int PORT = 5432;
    private static final String START = "(?:jdbc:)?postgres(?:ql)?:";
    private static final Pattern SHAPE = Pattern.compile(
            START
                    + "//(?:(?<user>[^:/?]*?)(?::(?<password>[^/]*))?@)?(?<servers>[^@/?]*)(?:/(?<database>[^/?]*))?(?:\\?(?<query>.*))?");
    private static final Pattern SERVER = Pattern.compile("(\\[[0-9a-fA-F:.]+]|[\\p{L}\\p{N}._-]+)(?::(\\d{1,5})?)?");
    private static final Pattern BARE_IPV6 = Pattern.compile("(?:[0-9a-fA-F]*:){2,7}[0-9a-fA-F.]*");

    static boolean isOne(String url) {
        return url.strip().matches("(?s)" + START + ".*");
    }

    /** Throws {@link IllegalArgumentException} that names the wrong part. */
    static PostgresUrl parse(String url) {
        var parts = SHAPE.matcher(url.strip());
        if (!parts.matches() || (parts.group("user") == null && url.matches("(?s)[^/]*//[^/?]*:[^?]*@.*")))
            throw wrong("is not understood: write postgres://user@host:port/database?name=value,"
                    + " and %2F for a / in a password");
        var isOfJdbc = url.strip().startsWith("jdbc:");
        var query = query(Objects.requireNonNullElse(parts.group("query"), ""), isOfJdbc);
        // For the driver, it means verify-full.
        if (!isOfJdbc && query.remove("ssl", "true")) query.putIfAbsent("sslmode", "require");
        var user = take(query, "user", decoded(parts.group("user")));
        var password = take(query, "password", decoded(parts.group("password")));
        var servers = servers(take(query, "host", decoded(parts.group("servers"))), take(query, "port", ""));
        var database = take(query, "dbname", decoded(parts.group("database")));
        if (database.isEmpty() && user.isEmpty()) throw wrong("names no database: write postgres://host/database");
        return new PostgresUrl(
                user,
                password,
                servers,
                database.isEmpty() ? user : database,
                DriverProperties.of(query, servers.size()));
    }

    private static Map<String, String> query(String text, boolean isPlusSpace) {
        var query = new LinkedHashMap<String, String>();
        for (var pair : text.split("&", -1)) {
            if (pair.isEmpty()) continue;
            if (!pair.matches("[A-Za-z_]+=.*")) throw wrong("has a parameter without the form name=value");
            var sides = (isPlusSpace ? pair.replace('+', ' ') : pair).split("=", 2);
            query.put(sides[0], decoded(sides[1]));
        }
        return query;
    }

    private static String take(Map<String, String> query, String name, String otherwise) {
        return Objects.requireNonNullElse(query.remove(name), otherwise);
    }

    /** As in libpq, there is one port for all hosts, or one for each. */
    private static List<Server> servers(String hostList, String portList) {
        var hosts = hostList.split(",", -1);
        var ports = portList.split(",", -1);
        if (ports.length != 1 && ports.length != hosts.length)
            throw wrong("has " + ports.length + " ports for " + hosts.length + " hosts");
        var servers = new ArrayList<Server>();
        for (var n = 0; n < hosts.length; n++) {
            var server = SERVER.matcher(BARE_IPV6.matcher(hosts[n]).matches() ? "[" + hosts[n] + "]" : hosts[n]);
            if (!server.matches()) throw wrong("has no valid host and port; sockets in folders are not supported");
            var listed = ports[n % ports.length];
            var port = Objects.requireNonNullElse(server.group(2), listed.isEmpty() ? "" + PORT : listed);
            if (!port.matches("\\d{1,5}") || Integer.parseInt(port) < 1 || Integer.parseInt(port) > 65_535)
                throw wrong("has a port that is not between 1 and 65535");
            servers.add(new Server(server.group(1), Integer.parseInt(port)));
        }
        return List.copyOf(servers);
    }

    private static String decoded(@Nullable String part) {
        try {
            return part == null ? "" : URLDecoder.decode(part.replace("+", "%2B"), UTF_8);
        } catch (IllegalArgumentException quotesThePart) {
            throw wrong("has a % without two hexadecimal digits: write %25 for it");
        }
    }

    static IllegalArgumentException wrong(String what) {
        return new WrongUrl(what);
    }

    /** Has the fault without the name of the store's setting. */
    static final class WrongUrl extends IllegalArgumentException {
        private final String fault;

        WrongUrl(String fault) {
            super("parvi.persistence.store " + fault);
            this.fault = fault;
        }

        String fault() {
            return fault;
        }
    }

    /** Lets the source connect to this URL. The user and the password apply unless the URL has its own. */
    void applyTo(PGSimpleDataSource source, String otherUser, String otherPassword) throws SQLException {
        source.setServerNames(servers.stream().map(Server::host).toArray(String[]::new));
        source.setPortNumbers(servers.stream().mapToInt(Server::port).toArray());
        source.setDatabaseName(database);
        if (!user.isEmpty() || !otherUser.isEmpty()) source.setUser(user.isEmpty() ? otherUser : user);
        if (!password.isEmpty() || !otherPassword.isEmpty())
            source.setPassword(password.isEmpty() ? otherPassword : password);
        source.setApplicationName("parvi");
        source.setTcpKeepAlive(true);
        source.setLogServerErrorDetail(false);
        for (var property : properties.entrySet()) source.setProperty(property.getKey(), property.getValue());
        if (ClientKeySockets.appliesTo(properties)) source.setSslfactory(ClientKeySockets.class.getName());
    }

    /** Returns the URL with only its servers and its database. */
    @Override
    public String toString() {
        var all = servers.stream().map(server -> server.host() + ":" + server.port());
        return "postgres://" + all.collect(joining(",")) + "/" + database;
    }

    record Server(String host, int port) {}
}
