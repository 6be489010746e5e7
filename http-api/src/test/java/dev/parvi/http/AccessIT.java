package dev.parvi.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.http.signin.IdentityProvider;
import io.swagger.v3.parser.OpenAPIV3Parser;
import io.swagger.v3.parser.core.models.ParseOptions;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The access rules of a closed client port: each path for each kind of caller. */
class AccessIT {
    private static final IdentityProvider PROVIDER = new IdentityProvider();
    private static final TestHttpServer SERVER = new TestHttpServer(
            PROVIDER.settings(), List.of(WalletEntity.TYPE, WalletEntity.typeOf("Safe"), WalletEntity.typeOf("Chest")));

    @AfterAll
    static void stop() {
        SERVER.close();
        PROVIDER.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                // request, body | without a token, owner, another, teller, boss
                "POST /safe/alice/deposit {\"amount\":100} | 401 | 200 | 403 | 200 | 403",
                "POST /safe/alice/deposit {\"amount\":101} | 401 | 200 | 403 | 403 | 403",
                "POST /safe/alice/refuse {}                | 401 | 403 | 403 | 403 | 403",
                "POST /safe/alice/keep {}                  | 401 | 200 | 200 | 200 | 200",
                "GET /safe/alice                           | 401 | 200 | 403 | 200 | 403",
                "GET /safe/alice/get                       | 401 | 200 | 403 | 200 | 403",
                "POST /safe/alice/get {}                   | 401 | 200 | 403 | 200 | 403",
                "GET /safe/alice/show                      | 200 | 200 | 200 | 200 | 200",
                "GET /safe/alice/events                    | 401 | 200 | 403 | 403 | 403",
                "GET /safe/alice/commands/k                | 401 | 404 | 403 | 403 | 403",
                "GET /safe/events                          | 401 | 403 | 403 | 200 | 403",
                "GET /safe                                 | 401 | 403 | 403 | 200 | 403",
                "GET /safe?balance=1                       | 401 | 403 | 403 | 200 | 403",
                "DELETE /safe/other                        | 401 | 403 | 403 | 403 | 404",
                "GET /chest/alice                          | 401 | 200 | 403 | 403 | 403",
                "GET /chest/alice/events                   | 401 | 403 | 403 | 403 | 403",
                "GET /chest                                | 401 | 403 | 403 | 403 | 403",
                "DELETE /chest/alice                       | 401 | 403 | 403 | 403 | 403",
                "GET /wallet/alice                         | 401 | 200 | 200 | 200 | 200",
                "GET /wallet/alice/events                  | 401 | 200 | 200 | 200 | 200",
                "GET /wallet                               | 401 | 200 | 200 | 200 | 200",
                "GET /wallet/none/none                     | 404 | 404 | 404 | 404 | 404",
            })
    void each_caller_has_the_access_that_the_rules_define(
            String line, int anonymous, int owner, int another, int teller, int boss) {
        assertThat(List.of(
                        status(line, ""),
                        status(line, PROVIDER.token("alice")),
                        status(line, PROVIDER.token("bob")),
                        status(line, PROVIDER.token("tom", "teller")),
                        status(line, PROVIDER.token("bea", "boss"))))
                .containsExactly(anonymous, owner, another, teller, boss);
    }

    private static int status(String line, String token) {
        var parts = line.split(" ");
        var request = HttpRequest.newBuilder(SERVER.uri(parts[1]))
                .method(parts[0], parts.length < 3 ? BodyPublishers.noBody() : BodyPublishers.ofString(parts[2]));
        if (!token.isEmpty()) request.header("Authorization", "Bearer " + token);
        var before = SERVER.entities.attempts().size();
        var answer = SERVER.send(request);
        if (answer.statusCode() == 401 || answer.statusCode() == 403) {
            assertThat(answer.headers().firstValue("WWW-Authenticate")).isPresent();
            assertThat(SERVER.entities.attempts()).as("no entity is called").hasSize(before);
        }
        return answer.statusCode();
    }

    @Test
    void a_reply_in_a_list_needs_the_rule_of_its_query() {
        SERVER.post("/safe/listed/deposit", "{\"amount\":7}", "Authorization", "Bearer " + PROVIDER.token("listed"));
        assertThat(SERVER.get("/safe?with=get", "Authorization", "Bearer " + PROVIDER.token("tom", "teller"))
                        .body())
                .contains("\"reply\":{\"balance\":\"7\"}");
        var asked = SERVER.entities.attempts().size();
        var answer =
                SERVER.get("/safe?balance=7&with=get", "Authorization", "Bearer " + PROVIDER.token("lisa", "lister"));
        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.body())
                .contains("\"id\":\"listed\"", "\"code\":\"permission-denied\"")
                .doesNotContain("reply");
        assertThat(SERVER.entities.attempts()).hasSize(asked);
    }

    @Test
    void a_snapshot_in_a_stream_needs_the_rule_of_its_query() {
        var token = "Bearer " + PROVIDER.token("ann", "auditor");
        assertThat(SERVER.get("/safe/alice/events", "Authorization", token).statusCode())
                .isEqualTo(200);
        var answer =
                SERVER.get("/safe/alice/events?snapshot=true", "Accept", "text/event-stream", "Authorization", token);
        assertThat(answer.statusCode()).isEqualTo(403);
    }

    @Test
    void refused_commands_do_not_use_up_the_rate_of_an_entity() {
        try (var limited = new TestHttpServer(
                PROVIDER.settings() + "parvi.http.rates.entity-max = 0.01", List.of(WalletEntity.typeOf("Safe")))) {
            var otherUser = "Bearer " + PROVIDER.token("bob");
            var owner = "Bearer " + PROVIDER.token("alice");
            for (var i = 0; i < 3; i++)
                assertThat(limited.post("/safe/alice/deposit", "{}", "Authorization", otherUser)
                                .statusCode())
                        .isEqualTo(403);
            assertThat(limited.post("/safe/alice/deposit", "{}", "Authorization", owner)
                            .statusCode())
                    .isEqualTo(200);
            assertThat(limited.post("/safe/alice/deposit", "{}", "Authorization", owner)
                            .statusCode())
                    .isEqualTo(429);
        }
    }

    @Test
    void the_document_marks_rpcs_that_need_no_token() {
        var read =
                new OpenAPIV3Parser().readContents(SERVER.get("/openapi.json").body(), null, new ParseOptions());
        assertThat(read.getMessages()).isEmpty();
        var paths = SERVER.contract.document().path("paths");
        assertThat(paths.at("/~1safe~1{id}~1show/get/security").isEmpty()).isTrue();
        assertThat(paths.at("/~1safe~1{id}~1get/get/security").isMissingNode()).isTrue();
        assertThat(paths.at("/~1safe~1{id}~1get/get/responses").has("401")).isTrue();
    }

    @Test
    void rules_do_not_apply_to_an_open_port() {
        try (var open = new TestHttpServer("", List.of(WalletEntity.typeOf("Safe")))) {
            assertThat(open.post("/safe/alice/deposit", "{}").statusCode()).isEqualTo(200);
            assertThat(open.get("/safe/alice/events").statusCode()).isEqualTo(200);
            assertThat(open.contract.document().toString()).doesNotContain("unauthenticated");
        }
    }

    @Test
    void a_mistake_in_a_rule_is_reported_with_its_file_and_rpc() {
        var settings = HttpSettings.from(ConfigFactory.load());
        assertThatThrownBy(() -> HttpApiServer.openApi(List.of(WalletEntity.typeOf("Misruled")), settings))
                .hasMessageContainingAll("parvi.http.test.Misruled.Get in parvi/http/test/wallet.proto", "principal");
    }
}
