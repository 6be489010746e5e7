package dev.parvi.http.signin;

import com.typesafe.config.Config;
import dev.parvi.http.tls.TlsSettings;
import dev.parvi.http.tls.TlsSettings.ClientCertificates;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * The settings under {@code parvi.security}. {@code reference.conf} describes them.
 *
 * @param clients whether requests to the client port need a principal
 * @param operators whether requests to the management port need a principal
 * @param issuer the expected issuer of tokens; empty if no tokens of an identity provider are accepted
 * @param keys the file or URL of the issuer's keys; empty if the issuer publishes their URL
 * @param issuerAuthority the file with the authorities of the issuer's own certificate; empty for those of the JDK
 * @param issuerToken the file with a bearer token for the issuer's server; empty if it needs none
 * @param roleDelimiter the regular expression between the roles in a text; empty if only scopes are split
 * @param tokens the file with hashed tokens; empty if there is none
 * @param knowsClients whether a proxy or certificates name the principals of clients
 * @param knowsOperators whether certificates name the principals of operators
 */
public record SecuritySettings(
        Access clients,
        Access operators,
        String issuer,
        Set<String> audience,
        String keys,
        String issuerAuthority,
        String issuerToken,
        boolean acceptsIdTokens,
        Set<String> algorithms,
        Duration tolerance,
        String idClaim,
        List<String> roleClaims,
        String roleDelimiter,
        String tokens,
        int tokensMax,
        String viewerRole,
        String operatorRole,
        Audit audit,
        boolean knowsClients,
        boolean knowsOperators) {
    /** Signatures that can be verified with a public key. With a symmetric algorithm, everyone who knows the public key could sign. */
    private static final Set<String> ASYMMETRIC =
            Set.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512");

    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "[::1]");

    /** Who may use a port. */
    public enum Access {
        OPEN,
        SIGNED_IN;

        private static Access of(String key, String value) {
            return switch (value) {
                case "open" -> OPEN;
                case "signed-in" -> SIGNED_IN;
                default -> throw invalid(key, "must be open or signed-in, not " + value);
            };
        }
    }

    /** The requests that the audit log contains. */
    public enum Audit {
        OFF,
        /** Requests that can change something, and refused ones. */
        CHANGES,
        ALL;

        private static Audit of(String value) {
            return switch (value) {
                // HOCON has both forms.
                case "off", "false" -> OFF;
                case "changes" -> CHANGES;
                case "all" -> ALL;
                default -> throw invalid("audit", "must be off, changes or all, not " + value);
            };
        }
    }

    public SecuritySettings {
        audience = Set.copyOf(audience);
        algorithms = Set.copyOf(algorithms);
        roleClaims = List.copyOf(roleClaims);
        if (clients == Access.OPEN && operators == Access.OPEN)
            require(
                    issuer.isEmpty() && keys.isEmpty() && tokens.isEmpty(),
                    "clients",
                    "and parvi.security.operators are open, so that issuer, keys and tokens have no effect: set one of them to signed-in");
        require(
                clients == Access.OPEN || knowsClients || !issuer.isEmpty() || !tokens.isEmpty(),
                "clients",
                "is signed-in, but there is no way to sign in: set parvi.security.issuer, parvi.security.tokens, parvi.http.tls.client-certificates or parvi.http.principal-header");
        require(
                operators == Access.OPEN || knowsOperators || !issuer.isEmpty() || !tokens.isEmpty(),
                "operators",
                "is signed-in, but there is no way to sign in: set parvi.security.issuer, parvi.security.tokens or parvi.node.management.tls.client-certificates");
        require(
                keys.isEmpty() || !issuer.isEmpty(),
                "issuer",
                "must name the issuer whose keys are in parvi.security.keys");
        require(
                issuer.isEmpty() || !audience.isEmpty(),
                "audience",
                "must not be empty: tokens for other services of the issuer would be accepted");
        require(
                issuer.isEmpty() || !keys.isEmpty() || isSafe(issuer),
                "issuer",
                "must be an https URL, not " + issuer
                        + ": otherwise the network could replace its keys. Or set their location in parvi.security.keys");
        require(
                issuerToken.isEmpty() || isSafe(keys.isEmpty() ? issuer : keys),
                "issuer-token",
                "is sent only over https: parvi.security.keys, or else the issuer, must be such a URL");
        require(
                !algorithms.isEmpty() && ASYMMETRIC.containsAll(algorithms),
                "algorithms",
                "must be some of " + ASYMMETRIC.stream().sorted().toList() + ", not " + algorithms);
        require(!tolerance.isNegative(), "tolerance", "must not be negative");
        require(!idClaim.isBlank(), "id-claim", "must not be empty");
        try {
            Pattern.compile(roleDelimiter);
        } catch (PatternSyntaxException wrong) {
            throw invalid("role-delimiter", "must be a regular expression, not " + roleDelimiter);
        }
        require(tokensMax >= 16, "tokens-max", "must be at least 16, not " + tokensMax);
        require(!viewerRole.isBlank(), "viewer-role", "must not be empty");
        require(!operatorRole.isBlank(), "operator-role", "must not be empty");
    }

    /** Reads the settings from the root of a configuration. An invalid value throws an exception that names its key. */
    public static SecuritySettings from(Config root) {
        var security = root.getConfig("parvi.security");
        return new SecuritySettings(
                Access.of("clients", security.getString("clients")),
                Access.of("operators", security.getString("operators")),
                security.getString("issuer"),
                Set.copyOf(security.getStringList("audience")),
                security.getString("keys"),
                security.getString("issuer-authority"),
                security.getString("issuer-token"),
                security.getBoolean("id-tokens"),
                Set.copyOf(security.getStringList("algorithms")),
                security.getDuration("tolerance"),
                security.getString("id-claim"),
                security.getStringList("role-claims"),
                security.getString("role-delimiter"),
                security.getString("tokens"),
                security.getInt("tokens-max"),
                security.getString("viewer-role"),
                security.getString("operator-role"),
                Audit.of(security.getString("audit")),
                !root.getString("parvi.http.principal-header").isEmpty() || hasCertificates(root, "parvi.http.tls"),
                hasCertificates(root, "parvi.node.management.tls"));
    }

    /** A server without a management port has no such section. */
    private static boolean hasCertificates(Config root, String section) {
        return root.hasPath(section) && TlsSettings.clientCertificates(root, section) != ClientCertificates.OFF;
    }

    /** Returns whether nobody on the network can change what this URL returns. */
    static boolean isSafe(String url) {
        try {
            var uri = URI.create(url);
            return "https".equals(uri.getScheme())
                    || "http".equals(uri.getScheme()) && uri.getHost() != null && LOOPBACK.contains(uri.getHost());
        } catch (IllegalArgumentException none) {
            return false;
        }
    }

    private static void require(boolean fulfilled, String key, String rule) {
        if (!fulfilled) throw invalid(key, rule);
    }

    private static IllegalArgumentException invalid(String key, String rule) {
        return new IllegalArgumentException("parvi.security." + key + " " + rule);
    }
}
