package dev.parvi.http.validation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.http.proto.Colour;
import dev.parvi.http.proto.Everything;
import dev.parvi.http.proto.Item;
import dev.parvi.http.signin.Principal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessRuleTest {
    private static final Principal ALICE = new Principal(
            "alice",
            List.of("teller"),
            Map.of("department", "north", "level", 3L, "address", Map.of("city", "Oslo")),
            Instant.MAX);
    private static final Everything REQUEST = Everything.newBuilder()
            .setAnInt64(7)
            .setAString("alice")
            .setColour(Colour.RED)
            .setNested(Everything.newBuilder().setABool(true))
            .addNumbers(1)
            .addNumbers(2)
            .putByName("a", Item.newBuilder().setPrice(4).build())
            .build();

    private static AccessRule rule(String expression) {
        return AccessRule.of(
                expression,
                "rpc Shop.Buy in shop.proto",
                new AccessRule.Scope(true, Everything.getDescriptor(), null, List.of()),
                100);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            value = {
                "principal.id == id ; true",
                "principal.id != id ; false",
                "'teller' in principal.roles ; true",
                "'boss' in principal.roles || principal.id == request.a_string ; true",
                "principal.roles.exists(role, role.startsWith('tell')) ; true",
                "principal.claims.department == 'north' && principal.claims.level >= 3 ; true",
                "principal.claims.address.city == 'Oslo' ; true",
                "principal.claims.missing == 'x' ; false",
                "!has(principal.claims.missing) ; true",
                "request.an_int64 < 10 && request.nested.a_bool ; true",
                "request.colour == parvi.http.test.Colour.RED ; true",
                "request.numbers.all(n, n > 1) ; false",
                "request.by_name['a'].price == 4 ; true",
                "1 / (request.an_int32) == 1 ; false",
            })
    void a_rule_can_use_the_principal_the_id_and_the_request(String expression, boolean isPermitted) {
        assertThat(rule(expression).permits(ALICE, "alice", REQUEST)).isEqualTo(isPermitted);
    }

    @Test
    void only_true_permits_callers_without_sign_in() {
        assertThat(rule(" true ").permits(Principal.ANONYMOUS, "alice", REQUEST))
                .isTrue();
        assertThat(rule("!('banned' in principal.roles)").permits(Principal.ANONYMOUS, "alice", REQUEST))
                .isFalse();
        assertThat(AccessRule.SIGNED_IN.permits(Principal.ANONYMOUS, "alice", null))
                .isFalse();
        assertThat(AccessRule.SIGNED_IN.permits(ALICE, "alice", null)).isTrue();
        assertThat(rule("false").permits(ALICE, "alice", REQUEST)).isFalse();
        assertThat(AccessRule.CLOSED.permits(ALICE, "alice", null)).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            value = {
                "principal.name == id ; undeclared reference",
                "filter.ridr == principal.id ; filter has only indexed fields",
                "principal.id = id ; not a valid expression",
                "request.nothing == 1 ; undefined field 'nothing'",
                "principal.id ; expected type 'bool'",
                "request.numbers.all(a, request.numbers.all(b, request.numbers.all(c, a < b + c))) ; nests loops 3 deep",
            })
    void an_invalid_rule_is_reported_with_its_location(String expression, String why) {
        assertThatThrownBy(() -> rule(expression)).hasMessageContainingAll("rpc Shop.Buy in shop.proto", why);
    }

    @Test
    void a_rule_that_loops_refuses_long_lists() {
        var rule = rule("request.numbers.all(n, n >= 0)");
        var many = REQUEST.toBuilder()
                .addAllNumbers(LongStream.range(0, 200).boxed().toList());
        assertThat(rule.permits(ALICE, "alice", REQUEST)).isTrue();
        assertThat(rule.permits(ALICE, "alice", many.build())).isFalse();
    }
}
