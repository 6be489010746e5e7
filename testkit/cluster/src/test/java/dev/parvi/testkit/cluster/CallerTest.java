package dev.parvi.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jwt.SignedJWT;
import dev.parvi.http.validation.AccessRule;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class CallerTest {
    @Test
    void claims_are_in_the_token_and_have_the_types_that_rules_expect() throws ParseException {
        var rule = AccessRule.of(
                "principal.claims.shop.level + 1 == 4 && principal.claims.sub == id",
                "a test",
                new AccessRule.Scope(true, null, null, List.of()),
                10);
        var caller = Caller.of("alice").withClaim("shop", Map.of("level", 3));

        assertThat(rule.permits(caller.principal(), "alice", null)).isTrue();
        assertThat(rule.permits(Caller.of("alice").principal(), "alice", null)).isFalse();
        assertThat(SignedJWT.parse(caller.token()).getJWTClaimsSet().getClaim("shop"))
                .isEqualTo(Map.of("level", 3L));
    }
}
