package dev.parvi.persistence.postgres;

import static java.util.Map.entry;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Translates the parameters of a URL, such as {@code sslcert}, {@code sslkey} and {@code options}, to properties of the JDBC driver. The store
 * depends on the defaults of the driver's other properties, so any other parameter is refused, with an error that lists the supported parameters.
 */
final class DriverProperties {
    private static final String MODE = "sslmode";
    private static final String AUTHORITIES = "sslrootcert";
    private static final String TARGET = "targetServerType";

    /** From libpq's name to that of the driver, which a URL may have too. */
    private static final Map<String, String> NAMES = Map.ofEntries(
            entry("application_name", "ApplicationName"),
            entry("channel_binding", "channelBinding"),
            entry("connect_timeout", "connectTimeout"),
            entry("gssencmode", "gssEncMode"),
            entry("options", "options"),
            entry("ssl", "ssl"),
            entry("sslcert", "sslcert"),
            entry("sslkey", "sslkey"),
            entry(MODE, MODE),
            entry("sslnegotiation", "sslNegotiation"),
            entry("sslpassword", "sslpassword"),
            entry(AUTHORITIES, AUTHORITIES),
            entry("target_session_attrs", TARGET));

    private static final Map<String, List<String>> VALUES = Map.ofEntries(
            entry(MODE, List.of("disable", "allow", "prefer", "require", "verify-ca", "verify-full")),
            entry("ssl", List.of("true", "false")),
            entry("sslNegotiation", List.of("postgres", "direct")),
            entry("channelBinding", List.of("disable", "prefer", "require")),
            entry(TARGET, List.of("any", "primary", "read-write")));

    private DriverProperties() {}

    static Map<String, String> of(Map<String, String> parameters, int servers) {
        var properties = new HashMap<String, String>();
        parameters.forEach((name, value) -> properties.put(checked(name, value), value));
        // A node writes, whichever server the URL accepts.
        properties.remove(TARGET);
        if (servers > 1) properties.put(TARGET, "primary");
        if (properties.containsKey(AUTHORITIES)) verifyAsLibpq(properties);
        return Map.copyOf(properties);
    }

    private static String checked(String name, String value) {
        var property = NAMES.getOrDefault(name, name);
        if (name.equals("currentSchema") || name.equals("schema"))
            throw PostgresUrl.wrong("has the parameter " + name + ": set parvi.persistence.postgres.schema instead");
        if (!NAMES.containsValue(property))
            throw PostgresUrl.wrong("has the parameter " + name + ", which is not supported: it may have "
                    + String.join(", ", new TreeSet<>(NAMES.keySet())));
        var allowed = VALUES.get(property);
        if (allowed != null && !allowed.contains(value))
            throw PostgresUrl.wrong("has a wrong value for " + name + ": use " + String.join(", ", allowed));
        if (property.equals("connectTimeout") && !value.matches("\\d{1,6}"))
            throw PostgresUrl.wrong("has a wrong value for " + name + ": use a number of seconds");
        return property;
    }

    /** The driver ignores the authorities in the mode {@code require}, and does not know the name for those of the system. */
    private static void verifyAsLibpq(Map<String, String> properties) {
        if (!properties.remove(AUTHORITIES, "system")) {
            properties.replace(MODE, "require", "verify-ca");
            return;
        }
        if (!properties.getOrDefault(MODE, "verify-full").equals("verify-full"))
            throw PostgresUrl.wrong("has sslrootcert=system, which needs sslmode=verify-full");
        if (properties.containsKey("sslcert"))
            throw PostgresUrl.wrong("has sslcert, which needs a file in sslrootcert instead of system");
        properties.put(MODE, "verify-full");
        properties.put("sslfactory", "org.postgresql.ssl.DefaultJavaSSLFactory");
    }
}
