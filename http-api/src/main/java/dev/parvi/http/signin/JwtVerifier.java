package dev.parvi.http.signin;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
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
import com.nimbusds.jwt.proc.ExpiredJWTException;
import dev.parvi.http.signin.NotSignedIn.Reason;
import java.text.ParseException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Verifies tokens of the identity provider with one set of keys. */
final class JwtVerifier {
    private static final int ID_LENGTH_MAX = 256;

    private final SecuritySettings settings;
    private final JWKSet keys;
    private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();

    JwtVerifier(SecuritySettings settings, JWKSet keys) {
        this.settings = settings;
        this.keys = keys;
        var algorithms = settings.algorithms().stream().map(JWSAlgorithm::parse).collect(Collectors.toSet());
        // A missing type is allowed, because many identity providers omit it.
        processor.setJWSTypeVerifier(
                new DefaultJOSEObjectTypeVerifier<>(JOSEObjectType.JWT, new JOSEObjectType("at+jwt"), null));
        processor.setJWSKeySelector(new JWSVerificationKeySelector<>(algorithms, new ImmutableJWKSet<>(keys)));
        var claims = new DefaultJWTClaimsVerifier<>(
                settings.audience(),
                new JWTClaimsSet.Builder().issuer(settings.issuer()).build(),
                Set.of("exp", settings.idClaim()),
                Set.of());
        claims.setMaxClockSkew(Math.toIntExact(settings.tolerance().toSeconds()));
        processor.setJWTClaimsSetVerifier(claims);
    }

    /** Parses a token, and refuses its algorithm before anything else is done for it. */
    static SignedJWT parse(String token, Set<String> algorithms) {
        try {
            var parsed = SignedJWT.parse(token);
            var algorithm = parsed.getHeader().getAlgorithm().getName();
            if (algorithms.contains(algorithm)) return parsed;
            throw new NotSignedIn(Reason.INVALID, "its algorithm " + algorithm + " is not allowed");
        } catch (ParseException none) {
            throw new NotSignedIn(Reason.INVALID, "it is not a signed JWT");
        }
    }

    /** Returns whether the token names a key that is not in this set. */
    boolean needsOtherKey(SignedJWT token) {
        var key = token.getHeader().getKeyID();
        return key != null && keys.getKeyByKeyId(key) == null;
    }

    /** Returns the principal of a valid token. Throws {@link NotSignedIn} otherwise. */
    Principal verify(SignedJWT token) {
        try {
            return principal(processor.process(token, null));
        } catch (ExpiredJWTException expired) {
            throw new NotSignedIn(Reason.EXPIRED, "it has expired");
        } catch (BadJOSEException | JOSEException | ParseException invalid) {
            throw new NotSignedIn(Reason.INVALID, String.valueOf(invalid.getMessage()));
        }
    }

    private Principal principal(JWTClaimsSet verified) throws ParseException {
        var claims = asObject(verified.toJSONObject());
        var id = claims.get(settings.idClaim());
        if (!(id instanceof String name) || !isId(name))
            throw new NotSignedIn(
                    Reason.INVALID,
                    "its claim " + settings.idClaim() + " is not a string of 1 to " + ID_LENGTH_MAX
                            + " characters without control characters");
        var roles = settings.roleClaims().stream()
                .flatMap(path -> texts(find(claims, path)).stream())
                .distinct()
                .toList();
        var expires = verified.getExpirationTime().toInstant().plus(settings.tolerance());
        return new Principal(name, roles, claims, expires);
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

    /** Returns the texts of a list. A single text is a list separated by spaces, as in the claim {@code scope}. */
    private static List<String> texts(@Nullable Object value) {
        if (value instanceof String text)
            return text.isBlank() ? List.of() : List.of(text.strip().split("\\s+"));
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
