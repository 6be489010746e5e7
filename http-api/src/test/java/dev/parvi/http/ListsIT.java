package dev.parvi.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.parvi.http.MemoryClient.Delivery;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lists of wallets by fields of their states, over HTTP. */
@Tag("quick")
final class ListsIT {
    private static final TestHttpServer SERVER = new TestHttpServer(TestHttpServer.QUICK);
    private static final String SPECIAL_CHARACTERS = "50%41 +&=é\u0000🐝";

    @BeforeAll
    static void fill() {
        wallet("a", 5, "\"aString\":\"red\",\"at\":\"2026-01-01T00:00:00Z\",\"wrappedNumber\":\"7\"");
        wallet("b", 20, "\"aString\":\"red\",\"at\":\"2026-01-02T00:00:00Z\"");
        wallet("c", 10, "\"aString\":\"red fox\",\"at\":\"2026-01-03T00:00:00Z\"");
        wallet("d", 15, "\"aString\":\"50%41 +&=é\\u0000🐝\"");
    }

    private static void wallet(String id, int balance, String kept) {
        assertThat(SERVER.post("/wallet/" + id + "/deposit", "{\"amount\":" + balance + "}")
                        .statusCode())
                .isEqualTo(200);
        var answer = SERVER.post("/wallet/" + id + "/keep", "{" + kept + "}");
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    balance=20                                              | b
                    balance=20&balance=5&balance=7                          | ab
                    balance.from=10&balance.before=20                       | cd
                    balance.after=10&balance.to=20                          | db
                    orderBy=balance                                         | acdb
                    orderBy=-balance                                        | bdca
                    balance.from=10&orderBy=-balance                        | bdc
                    kept.aString=red                                        | ab
                    kept.a_string=red                                       | ab
                    kept.aString=re%64                                      | ab
                    kept.aString=re%2564                                    | ''
                    kept.aString=red+fox                                    | c
                    kept.aString=red&orderBy=-balance                       | ba
                    kept.aString=red&kept.aString=red%20fox&balance.to=10   | ac
                    kept.aString.startsWith=red                             | abc
                    kept.at.before=2026-01-03T00:00:00Z                     | ab
                    kept.at.before=2026-01-03T01:00:00%2B01:00              | ab
                    kept.at=2026-01-03T00:00:00Z                            | c
                    kept.wrappedNumber.value=7                              | a
                    """)
    void conditions_select_entities(String query, String expected) {
        assertThat(ids(page(query))).isEqualTo(expected);
    }

    @Test
    void a_text_is_decoded_once() {
        assertThat(ids(page("kept.aString=" + encoded(SPECIAL_CHARACTERS)))).isEqualTo("d");
    }

    @Test
    void pages_continue_at_the_cursor() {
        var found = new ArrayList<String>();
        var next = "";
        do {
            var page = page("orderBy=-balance&limit=3" + (next.isEmpty() ? "" : "&cursor=" + encoded(next)));
            found.add(ids(page));
            next = page.path("next").asText();
        } while (!next.isEmpty());
        assertThat(found).isEqualTo(List.of("bdc", "a"));
    }

    @Test
    void a_list_has_the_replies_of_a_query() {
        assertThat(page("kept.aString=red&orderBy=balance&with=get").toString())
                .isEqualTo("{\"entities\":[{\"id\":\"a\",\"revision\":\"2\",\"reply\":{\"balance\":\"5\"}},"
                        + "{\"id\":\"b\",\"revision\":\"2\",\"reply\":{\"balance\":\"20\"}}]}");
        assertThat(page("prefix=a&with=get").at("/entities/0/reply/balance").asText())
                .isEqualTo("5");
    }

    @Test
    void an_entity_that_does_not_answer_has_a_problem_instead_of_a_reply() {
        SERVER.entities.nextDeliveries(Delivery.EXECUTED_AND_SILENT);
        SERVER.entities.from(Delivery.SILENT);
        try {
            // The page must be written in the last tenth of the time, so a slow machine needs more.
            var path = "/wallet?balance=5&with=get";
            var entities = SERVER.get(path, "Request-Timeout", "1");
            for (var seconds = 2; seconds <= 32 && entities.statusCode() == 503; seconds *= 2)
                entities = SERVER.get(path, "Request-Timeout", "" + seconds);
            assertThat(entities.statusCode()).as(entities.body()).isEqualTo(200);
            assertThat(ContractCheck.read(entities.body())
                            .at("/entities/0/problem/code")
                            .asText())
                    .isEqualTo("not-serving");
        } finally {
            SERVER.entities.forgetAttempts();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    colour=red             | colour       | WalletState has no field "colour"; the other parameters of a list are cursor
                    colour.to=red          | colour.to    | WalletState has no field "colour"
                    kept.anInt32=7         | kept.anInt32 | add option (parvi.v1.index) = "kept.an_int32"; to the message WalletState
                    kept.an_int32.to=7     | kept.an_int32.to | add option (parvi.v1.index) = "kept.an_int32"; to
                    orderBy=kept.aDouble   | orderBy      | add option (parvi.v1.index) = "kept.a_double"; to
                    orderBy=colour         | orderBy      | WalletState has no field "colour"
                    kept=1                 | kept         | choose one of its fields
                    balance=five           | balance      | expected a number
                    balance.to=            | balance.to   | expected a number
                    balance.to=1&balance.to=2 | balance.to | is set twice
                    balance.startsWith=1   | balance.startsWith | is not a text
                    kept.at.to=tomorrow    | kept.at.to   | tomorrow
                    kept.aString=%FF       | kept.aString | is not percent-encoded UTF-8
                    balance=1&prefix=a     | prefix       | cannot be combined
                    orderBy=balance&prefix=a | prefix     | cannot be combined
                    balance=1&limit=0      | limit        | at least 1
                    with=deposit           | with         | wallet has no query deposit; it has get, show
                    """)
    void a_wrong_parameter_is_refused_by_name(String query, String parameter, String why) {
        var answer = SERVER.get("/wallet?" + query);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(400);
        var problem = ContractCheck.read(answer.body());
        assertThat(problem.path("code").asText()).isEqualTo("invalid-parameter");
        assertThat(problem.at("/fields/0/field").asText()).isEqualTo(parameter);
        assertThat(problem.path("detail").asText()).contains(why);
    }

    private static JsonNode page(String query) {
        var page = SERVER.get("/wallet?" + query);
        assertThat(page.statusCode()).as(page.body()).isEqualTo(200);
        return ContractCheck.read(page.body());
    }

    private static String ids(JsonNode page) {
        var ids = new StringBuilder();
        page.path("entities").forEach(entity -> ids.append(entity.path("id").asText()));
        return ids.toString();
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
