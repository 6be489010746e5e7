package dev.parvi.http.signin;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import dev.parvi.http.signin.NotSignedIn.Reason;
import java.text.ParseException;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Verifies tokens of the identity provider with one set of keys. */
final class JwtVerifier {
    private static final int ID_LENGTH_MAX = 256;
    /** The types of RFC 9068. */
    private static final Set<String> ACCESS_TYPES = Set.of("at+jwt", "application/at+jwt");
    /** The only claims whose text is a list, separated by spaces. Names of groups and roles may contain spaces. */
    private static final Set<String> SCOPES = Set.of("scope", "scp");

    private final SecuritySettings settings;
    private final JWKSet keys;
    private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();

    JwtVerifier(SecuritySettings settings, JWKSet keys) {
        this.settings = settings;
        this.keys = keys;
        var algorithms = settings.algorithms().stream().map(JWSAlgorithm::parse).collect(Collectors.toSet());
        // A missing type is allowed, because many identity providers omit it.
        processor.setJWSTypeVerifier(new DefaultJOSEObjectTypeVerifier<>(
                JOSEObjectType.JWT, new JOSEObjectType("at+jwt"), new JOSEObjectType("application/at+jwt"), null));
        var selector = new JWSVerificationKeySelector<>(algorithms, new ImmutableJWKSet<>(keys));
        // With the whole header, a thumbprint in it would exclude keys that are published without a certificate.
        processor.setJWSKeySelector((header, context) -> selector.selectJWSKeys(
                new JWSHeader.Builder(header.getAlgorithm())
                        .keyID(header.getKeyID())
                        .build(),
                context));
        var claims = new DefaultJWTClaimsVerifier<>(
                new JWTClaimsSet.Builder().build(), Set.copyOf(List.of("iss", settings.idClaim())));
        claims.setMaxClockSkew(Math.toIntExact(settings.tolerance().toSeconds()));
        processor.setJWTClaimsSetVerifier(claims);
    }

    /** Parses a token, and refuses its algorithm before anything else is done for it. */
    static SignedJWT parse(String token, Set<String> algorithms) {
        SignedJWT parsed;
        try {
            parsed = SignedJWT.parse(token);
        } catch (ParseException | RuntimeException none) {
            // The library does not expect every JSON value in a header, such as null.
            throw new NotSignedIn(Reason.INVALID, "it is not a signed JWT");
        }
        var algorithm = parsed.getHeader().getAlgorithm().getName();
        if (algorithms.contains(algorithm)) return parsed;
        throw new NotSignedIn(Reason.INVALID, "its algorithm " + algorithm + " is not allowed");
    }

    /** Returns whether the token names a key that is not in this set. */
    boolean needsOtherKey(SignedJWT token) {
        var key = token.getHeader().getKeyID();
        return key != null && keys.getKeyByKeyId(key) == null;
    }

    /** Returns the principal of a valid token. Throws {@link NotSignedIn} otherwise. */
    Principal verify(SignedJWT token) {
        var verified = process(token);
        var claims = asObject(verified.toJSONObject());
        if (!settings.issuer().equals(verified.getIssuer()))
            throw new NotSignedIn(
                    Reason.INVALID,
                    "its issuer " + verified.getIssuer() + " is not " + settings.issuer() + " (parvi.security.issuer)");
        // RFC 9449, 7.2: a thief would send such a token as a bearer token.
        if (claims.get("cnf") instanceof Map<?, ?> binding && binding.containsKey("jkt"))
            throw new NotSignedIn(
                    Reason.INVALID, "it is bound to a key by DPoP, which Parvi cannot check: send a bearer token");
        if (verified.getExpirationTime() == null) throw new NotSignedIn(Reason.INVALID, "it has no claim exp");
        if (audience(claims).stream().noneMatch(settings.audience()::contains))
            throw new NotSignedIn(
                    Reason.INVALID, "its audience " + audience(claims) + " is not in parvi.security.audience");
        if (!settings.acceptsIdTokens() && !hasAccessType(token) && IdTokens.isOne(claims))
            throw new NotSignedIn(
                    Reason.INVALID, "it is an ID token: send the access token, or see parvi.security.id-tokens");
        return principal(claims, verified.getExpirationTime().toInstant());
    }

    private JWTClaimsSet process(SignedJWT token) {
        try {
            return processor.process(token, null);
        } catch (BadJOSEException | JOSEException invalid) {
            // Spring Security 6 brings Nimbus 9, which has no class for this failure.
            if ("Expired JWT".equals(invalid.getMessage())) throw new NotSignedIn(Reason.EXPIRED, "it has expired");
            throw new NotSignedIn(Reason.INVALID, String.valueOf(invalid.getMessage()));
        } catch (RuntimeException malformed) {
            throw new NotSignedIn(Reason.INVALID, "it is malformed: " + malformed);
        }
    }

    /** Access tokens of Cognito have no audience, and name their client instead. */
    private static List<String> audience(Map<String, Object> claims) {
        var isOfCognito = !claims.containsKey("aud") && "access".equals(claims.get("token_use"));
        return texts(claims.get(isOfCognito ? "client_id" : "aud"));
    }

    private static boolean hasAccessType(SignedJWT token) {
        return ACCESS_TYPES.contains(String.valueOf(token.getHeader().getType()).toLowerCase(Locale.ROOT));
    }

    private Principal principal(Map<String, Object> claims, Instant expires) {
        var id = claims.get(settings.idClaim());
        if (!(id instanceof String name) || !isId(name))
            throw new NotSignedIn(
                    Reason.INVALID,
                    "its claim " + settings.idClaim() + " is not a string of 1 to " + ID_LENGTH_MAX
                            + " characters without control characters");
        var roles = settings.roleClaims().stream()
                .flatMap(path -> roles(claims, path).stream())
                .distinct()
                .toList();
        return new Principal(name, roles, claims, expires.plus(settings.tolerance()));
    }

    private static boolean isId(String id) {
        return !id.isBlank() && id.length() <= ID_LENGTH_MAX && id.chars().noneMatch(Character::isISOControl);
    }

    /** Finds a value by names separated by dots. The names may contain dots too, as the URLs that some identity providers use. */
    private static @Nullable Object find(Map<?, ?> claims, String path) {
        var value = claims.get(path);
        for (var dot = path.indexOf('.'); value == null && dot > 0; dot = path.indexOf('.', dot + 1))
            if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> nested)
                value = find(nested, path.substring(dot + 1));
        return value;
    }

    private List<String> roles(Map<String, Object> claims, String path) {
        var value = find(claims, path);
        if (value instanceof String text && !settings.roleDelimiter().isEmpty())
            return Stream.of(text.split(settings.roleDelimiter(), -1))
                    .filter(role -> !role.isBlank())
                    .toList();
        if (value instanceof String text && SCOPES.contains(path.substring(path.lastIndexOf('.') + 1)))
            return text.isBlank() ? List.of() : List.of(text.strip().split("\\s+"));
        if (!(value instanceof Map<?, ?> object)) return texts(value);
        // Zitadel maps each role to its organizations. An entry such as "admin": false grants nothing.
        return object.entrySet().stream()
                .filter(role -> role.getValue() instanceof Map<?, ?> details && !details.isEmpty())
                .map(role -> String.valueOf(role.getKey()))
                .sorted()
                .toList();
    }

    /** Returns the texts of a list. Some identity providers send a list with one element as that element. */
    private static List<String> texts(@Nullable Object value) {
        if (value instanceof String text) return text.isBlank() ? List.of() : List.of(text);
        if (!(value instanceof List<?> list)) return List.of();
        return list.stream()
                .filter(String.class::isInstance)
                .map(String.class::cast)
                .toList();
    }

    private static Map<String, Object> asObject(Map<?, ?> json) {
        var object = new LinkedHashMap<String, Object>();
        json.forEach((name, value) -> {
            if (value != null) object.put(String.valueOf(name), asValue(value));
        });
        return Map.copyOf(object);
    }

    /** Access rules support one integer type and no null. */
    private static Object asValue(Object value) {
        if (value instanceof Map<?, ?> object) return asObject(object);
        if (value instanceof Collection<?> list)
            return list.stream()
                    .filter(Objects::nonNull)
                    .map(JwtVerifier::asValue)
                    .toList();
        return value instanceof Integer number ? (Object) number.longValue() : value;
    }
}
