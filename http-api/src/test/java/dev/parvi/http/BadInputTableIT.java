package dev.parvi.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.Value;
import dev.parvi.http.proto.Everything;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every row is a request that must be refused with a problem that names the cause, and must store nothing. */
@Tag("quick")
class BadInputTableIT {
    private static final TestHttpServer SERVER = TestHttpServer.start();
    private static final int BODY_MAX = 1 << 20;

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    record Row(String name, byte[] request, int status, String cause) {
        @Override
        public String toString() {
            return name + " => " + status + " " + cause;
        }
    }

    static Stream<Row> rows() {
        return Stream.of(bodies(), types(), rules(), queries(), headers(), paths(), methods(), wire())
                .flatMap(rows -> rows);
    }

    private static Stream<Row> bodies() {
        return Stream.of(
                body("malformed JSON", "{\"amount\": 1", 400, "malformed JSON at line 1"),
                body("no JSON at all", "amount=1", 400, "malformed JSON"),
                body("only spaces", "   ", 400, "contains no JSON"),
                body("a comment", "{/*x*/\"amount\": 1}", 400, "malformed JSON"),
                body("single quotes", "{'amount': 1}", 400, "malformed JSON"),
                body("a trailing comma", "{\"amount\": 1,}", 400, "malformed JSON"),
                body("a second value", "{\"amount\": 1} {}", 400, "follows the JSON value"),
                body("trailing garbage", "{\"amount\": 1} x", 400, "malformed JSON"),
                body("a list", "[1]", 400, "expected an object, not a list"),
                body("a string", "\"x\"", 400, "expected an object, not a string"),
                body("null", "null", 400, "expected an object, not null"),
                body(
                        "an unknown field",
                        "{\"amuont\": 1}",
                        400,
                        "amuont: unknown field; known fields: amount, items, note"),
                body("a duplicate key", "{\"amount\": 1, \"amount\": 2}", 400, "Duplicate"),
                body(
                        "two names of one field",
                        at("keep"),
                        "{\"aString\":\"\",\"a_string\":\"\"}",
                        400,
                        "a_string: duplicate"),
                body(
                        "deep nesting",
                        at("keep"),
                        "{\"nested\":".repeat(80) + "{}" + "}".repeat(80),
                        400,
                        "deeper than 64"),
                body("deep lists", "[".repeat(50_000), 400, "expected an object"),
                body("deep lists inside", "{\"items\":" + "[".repeat(50_000), 400, "items"),
                body("a deep tree", at("keep"), "{\"tree\":" + "{\"a\":".repeat(90) + "1", 400, "deeper than 64"),
                post("invalid UTF-8", at("deposit"), latin("{\"note\": \"\u00ff\u00fe\"}"), 400, "not valid UTF-8"),
                post("UTF-16", at("deposit"), latin("{\u0000}\u0000"), 400, "malformed JSON"),
                post(
                        "UTF-32 in an odd order",
                        at("deposit"),
                        latin("\u0000\u0000{\u0000\u0000\u0000}\u0000"),
                        400,
                        "malformed JSON"),
                post("overlong UTF-8", at("deposit"), latin("{\"note\": \"\u00c0\u0080\"}"), 400, "not valid UTF-8"),
                body("half a surrogate", "{\"note\": \"\\ud800\"}", 400, "note: half a surrogate"),
                body("oversized, declared", "{\"note\":\"" + "x".repeat(BODY_MAX) + "\"}", 413, "longer than 1048576"),
                chunked("oversized, in chunks", BODY_MAX / 1000 + 10, 413, "longer than 1048576"),
                binary("truncated protobuf", new byte[] {0x08}, 400, "not a parvi.http.test.DepositRequest"),
                binary("garbage protobuf", new byte[] {-1, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1}, 400, "not a parvi"),
                binary("an end-group tag", new byte[] {0x0c}, 400, "not a parvi"),
                binary("a string that is not UTF-8", new byte[] {0x12, 1, -1}, 400, "not a parvi"));
    }

    private static Stream<Row> types() {
        return Stream.of(
                body("a string for a number", "{\"amount\": \"much\"}", 400, "amount: expected a number"),
                body("an empty string for a number", "{\"amount\": \"\"}", 400, "amount: expected a number"),
                body("a list for a number", "{\"amount\": [1]}", 400, "amount"),
                body("an object for a number", "{\"amount\": {}}", 400, "amount: expected a whole number"),
                body("a boolean for a number", "{\"amount\": true}", 400, "amount: expected a whole number"),
                body("a fraction", "{\"amount\": 1.5}", 400, "amount: 1.5 is not a whole number"),
                body("beyond int64", "{\"amount\": 9223372036854775808}", 400, "amount: 9223372036854775808 is out"),
                body(
                        "beyond int64, quoted",
                        "{\"amount\": \"-9223372036854775809\"}",
                        400,
                        "amount: -9223372036854775809"),
                body("a huge exponent", "{\"amount\": 1e999999999}", 400, "amount: 1e999999999 is out of range"),
                body("a larger exponent", "{\"amount\": 1e99999999999999}", 400, "amount: 1e99999999999999 is out"),
                body("a number of 2,000 digits", "{\"amount\": " + "9".repeat(2_000) + "}", 400, "too long"),
                body("NaN", "{\"amount\": NaN}", 400, "malformed JSON"),
                body("NaN as an integer", "{\"amount\": \"NaN\"}", 400, "amount: expected a number"),
                body("hex", "{\"amount\": \"0x10\"}", 400, "amount: expected a number"),
                body("a leading zero", "{\"amount\": \"007\"}", 400, "amount: expected a number"),
                body("a number for a string", "{\"note\": 5}", 400, "note: expected a string, not a number"),
                body("a string for a list", "{\"items\": \"x\"}", 400, "items: expected a list, not a string"),
                body("null in a list", "{\"items\": [{}, null]}", 400, "items[1]: null"),
                body("deep inside", "{\"items\": [{}, {\"price\": \"x\"}]}", 400, "items[1].price: expected a number"),
                body(
                        "beyond int32",
                        "{\"items\": [{\"price\": 2147483648}]}",
                        400,
                        "items[0].price: 2147483648 is out"),
                body("an enum name", at("keep"), "{\"colour\": \"GREEN\"}", 400, "colour: GREEN is not one of"),
                body("a quoted boolean", at("keep"), "{\"aBool\": \"true\"}", 400, "aBool: expected true or false"),
                body("bad base64", at("keep"), "{\"someBytes\": \"*\"}", 400, "someBytes: expected a base64"),
                body("a negative unsigned", at("keep"), "{\"aUint32\": -1}", 400, "aUint32: -1 is out of range"),
                body("below uint64", at("keep"), "{\"aUint64\": -1}", 400, "18446744073709551615"),
                body("beyond uint64", at("keep"), "{\"aUint64\": 18446744073709551616}", 400, "aUint64: 184467"),
                body("beyond float", at("keep"), "{\"aFloat\": 1e39}", 400, "aFloat: 1.0E39 is out of range"),
                body("beyond double", at("keep"), "{\"aDouble\": 1e400}", 400, "aDouble: 1e400 is out of range"),
                body("a bad time", at("keep"), "{\"at\": \"yesterday\"}", 400, "at: \"yesterday\" is not a time"),
                body(
                        "a day that does not exist",
                        at("keep"),
                        "{\"at\": \"2026-02-30T08:00:00Z\"}",
                        400,
                        "is not a time"),
                body("a bad duration", at("keep"), "{\"lasting\": \"1,5s\"}", 400, "is not a duration"),
                body(
                        "a bad time in a list",
                        at("keep"),
                        "{\"nested\": {\"at\": 5}}",
                        400,
                        "nested.at: expected a string"),
                body("beyond double, in a tree", at("keep"), "{\"tree\": {\"n\": [1e999]}}", 400, "tree.n[0]: 1e999"),
                body("half a surrogate in a tree", at("keep"), "{\"anyJson\": \"\\ud800\"}", 400, "anyJson: half a"),
                body(
                        "a bad time in an Any",
                        at("keep"),
                        "{\"packed\": {\"at\": \"2026-25-12T08:00:00Z\", \"@type\": \"t/parvi.http.test.Everything\"}}",
                        400,
                        "packed.at: "),
                body(
                        "an enum number that the entity cannot use",
                        at("keep"),
                        "{\"nested\": {\"colour\": 7}}",
                        400,
                        "nested.colour: 7 is not one of COLOUR_UNSPECIFIED, RED, BLUE"),
                message(
                        "the same in binary",
                        Everything.newBuilder()
                                .setNested(Everything.newBuilder().setColourValue(7)),
                        "nested.colour: 7 is not one of"),
                get("the same in a query", show("nested.colour=7"), 400, "nested.colour: 7 is not one of"),
                message(
                        "NaN in a tree",
                        Everything.newBuilder()
                                .setTree(Struct.newBuilder()
                                        .putFields(
                                                "n",
                                                Value.newBuilder()
                                                        .setNumberValue(Double.NaN)
                                                        .build())),
                        "tree.n: is NaN"),
                message(
                        "milliseconds for seconds",
                        Everything.newBuilder().setAt(Timestamp.newBuilder().setSeconds(1_766_372_400_000L)),
                        "at: is not a time"),
                message(
                        "an Any of an unknown type",
                        Everything.newBuilder().setPacked(Any.newBuilder().setTypeUrl("t/x.Y")),
                        "packed: contains a type"),
                body(
                        "a bad map key",
                        at("keep"),
                        "{\"byNumber\": {\"x\": \"\"}}",
                        400,
                        "byNumber.x: expected a number"),
                body(
                        "a map key twice",
                        at("keep"),
                        "{\"byNumber\": {\"1\": \"\", \"1.0\": \"\"}}",
                        400,
                        "duplicate map key"),
                body("a null in a map", at("keep"), "{\"byNumber\": {\"1\": null}}", 400, "byNumber.1: null"),
                body("two of a oneof", at("keep"), "{\"left\": \"\", \"right\": {}}", 400, "right: only one of choice"),
                body(
                        "an unknown Any",
                        at("keep"),
                        "{\"packed\": {\"@type\": \"t/x.Y\"}}",
                        400,
                        "packed: @type \"t/x.Y\" is not known"));
    }

    private static Stream<Row> rules() {
        return Stream.of(
                body(
                        "a violated rule",
                        at("refuse"),
                        "{\"code\": \"" + "C".repeat(41) + "\"}",
                        400,
                        "\"rule\":\"string.max_len\""),
                body(
                        "two violated rules",
                        at("refuse"),
                        "{\"code\": \"" + "C".repeat(41) + "\", \"field\": \"a b\"}",
                        400,
                        "code: must be at most 40 characters (and 1 more)"),
                body(
                        "a violated rule of a nested message",
                        at("keep"),
                        "{\"nested\": {\"otherName\": \"" + "n".repeat(51) + "\"}}",
                        400,
                        "nested.otherName: must be at most 50 characters"));
    }

    private static Stream<Row> queries() {
        return Stream.of(
                get("an unknown parameter", "/wallet/a?limit=1", 400, "limit: unknown parameter; GetRequest has no"),
                get("a parameter of a wrong type", show("anInt32=x"), 400, "anInt32: expected a number"),
                get("a parameter out of range", show("anInt32=2147483648"), 400, "anInt32: 2147483648 is out"),
                get("a parameter without a value", show("anInt32"), 400, "anInt32: expected a number"),
                get("a parameter twice", show("maybe=1&maybe=2"), 400, "maybe: given more than once"),
                get("a nested unknown parameter", show("nested.x=1"), 400, "nested.x: unknown parameter"),
                get("fields of a scalar", show("maybe.x=1"), 400, "maybe.x: has no fields"),
                get("a message as a parameter", show("nested=1"), 400, "nested: a message cannot be"),
                get("a map as a parameter", show("byNumber=1"), 400, "byNumber: a map cannot be"),
                get("two of a oneof", show("left=a&right.name=b"), 400, "right.name: only one of choice"),
                get("a bad escape in a value", show("aString=%zz"), 400, "HEXDIG"),
                get("a half escape in a value", show("aString=%4"), 400, ""),
                get("bytes that are not UTF-8", show("aString=%ff"), 400, "aString: is not percent-encoded UTF-8"),
                get("excessive nesting", show("nested.".repeat(70) + "maybe=1"), 400, "deeper than 64"),
                get("a violated rule", show("otherName=" + "n".repeat(51)), 400, "otherName: must be at most 50"),
                get("a quote in a time", show("at=%22"), 400, "is not a time"),
                get("a day that does not exist", show("at=2026-25-12T08:00:00Z"), 400, "at: "),
                body("a command with parameters", at("deposit") + "?amount=1", "{}", 400, "has no query parameters"));
    }

    private static Stream<Row> headers() {
        return Stream.of(
                header("If-Match without quotes", "If-Match: 12", 400, "If-Match: expected one revision in quotes"),
                header("a weak If-Match", "If-Match: W/\"77\"", 412, "expected revision 77"),
                header("an empty key in quotes", "Idempotency-Key: \"\"", 400, "Idempotency-Key: is empty"),
                header("an If-Match that is not a number", "If-Match: \"x\"", 400, "If-Match"),
                header("an If-Match without digits", "If-Match: \"\"", 400, "If-Match"),
                header("a huge If-Match", "If-Match: \"99999999999999999999\"", 400, "If-Match"),
                header("two tags in If-Match", "If-Match: \"1\", \"2\"", 400, "If-Match"),
                header("another revision", "If-Match: \"77\"", 412, "expected revision 77"),
                header("If-None-Match on a command", "If-None-Match: \"1\"", 400, "If-None-Match: is for queries"),
                header("a Request-Timeout in words", "Request-Timeout: soon", 400, "Request-Timeout: expected seconds"),
                header("a Request-Timeout of zero", "Request-Timeout: 0", 400, "Request-Timeout"),
                header("a negative Request-Timeout", "Request-Timeout: -1", 400, "Request-Timeout"),
                header("a long Request-Timeout", "Request-Timeout: 61", 400, "up to 60"),
                header("a huge Request-Timeout", "Request-Timeout: 99999999999999999999999", 400, "Request-Timeout"),
                header("a Request-Timeout with a unit", "Request-Timeout: 5s", 400, "Request-Timeout"),
                header("a Request-Timeout of dots", "Request-Timeout: 1.", 400, "Request-Timeout"),
                header("an empty key", "Idempotency-Key: \r\nX-A: 1", 400, "Idempotency-Key: is empty"),
                header("a long key", "Idempotency-Key: " + "k".repeat(257), 400, "Idempotency-Key: longer than 256"),
                header("a key that is not ASCII", "Idempotency-Key: \u00c3\u00a4", 400, "not ASCII"),
                header(
                        "two keys",
                        "Idempotency-Key: a\r\nIdempotency-Key: b",
                        400,
                        "Idempotency-Key: sent more than once"),
                header("a wrong content type", "Content-Type: text/xml", 415, "text/xml is not supported; send one of"),
                header("a form", "Content-Type: multipart/form-data; boundary=x", 415, "application/json"),
                post(
                        "a form with fields",
                        at("deposit"),
                        latin("amount=1"),
                        415,
                        "a form is only read if",
                        "Content-Type: application/x-www-form-urlencoded"),
                header("a malformed content type", "Content-Type: ;;;", 415, "ontent"),
                header("another compression", "Content-Encoding: br", 415, "Content-Encoding"),
                header("an Accept that cannot be met", "Accept: text/html", 406, "Accept: replies are written as"),
                header(
                        "an Accept of nothing",
                        "Accept: application/json;q=0, application/protobuf;q=0.0",
                        406,
                        "Accept"),
                header("a huge header", "X-Big: " + "x".repeat(9_000), 431, "8192 bytes"),
                header("too many headers", "X-A: 1\r\n".repeat(70) + "X-B: 2", 431, "may have 64 headers"));
    }

    private static Stream<Row> paths() {
        return Stream.of(
                get("two slashes", "//", 400, "empty segment"),
                get("an unknown type", "/walet/a", 404, "there is no type walet; there is wallet"),
                get("a type in capitals", "/Wallet/a", 404, "there is no type Wallet"),
                get("an empty id", "/wallet/", 400, "empty segment"),
                get("an unknown method", "/wallet/a/gett", 404, "no method gett; it has break, deposit, get,"),
                get("events below events", "/wallet/a/events/events", 404, "too deep"),
                get("a command without its key", "/wallet/a/commands", 404, "no method commands"),
                get("a segment after a key", "/wallet/a/commands/k/x", 404, "too deep"),
                get("an empty key", "/wallet/a/commands/", 400, "empty segment"),
                get("a key that is too long", "/wallet/a/commands/" + "k".repeat(257), 400, "key: longer than 256"),
                get("a key with a line break", "/wallet/a/commands/a%0Ab", 400, "key: may only contain printable"),
                get("a key that is not ASCII", "/wallet/a/commands/%C3%A9", 400, "key: may only contain printable"),
                get("a key of dots", "/wallet/a/commands/%2e%2E", 400, "dot segment"),
                get("an outcome of a bad id", "/wallet/a%2Fb/commands/k", 400, "id: has a slash"),
                get("an outcome with parameters", "/wallet/a/commands/k?a=1", 400, "an outcome has no parameters"),
                get("a list with an unknown parameter", "/wallet?after=1", 400, "WalletState has no field"),
                get("a list without a limit", "/wallet?limit=0", 400, "limit: must be at least 1"),
                get("a list with an invalid cursor", "/wallet?cursor=nonsense", 400, "cursor: is not a valid cursor"),
                get("a cursor with a null character", "/wallet?cursor=%00", 400, "cursor: contains a character"),
                get("a prefix that is not UTF-8", "/wallet?prefix=%FF", 400, "prefix: is not percent-encoded"),
                get("a truncated prefix", "/wallet?prefix=%2", 400, ""),
                get("too deep", "/wallet/a/get/x", 404, "too deep"),
                get("a trailing slash", "/wallet/a/", 400, "empty segment"),
                get("a double slash", "/wallet//a", 400, "empty segment"),
                get("a double slash in front", "//wallet/a", 400, "empty segment"),
                get("dot segments", "/wallet/../wallet/a", 400, "dot segment"),
                get("escaped dot segments", "/wallet/%2e%2e/get", 400, "dot segment"),
                get("a dot as id", "/wallet/./get", 400, "dot segment"),
                get("an escaped slash", "/wallet/a%2Fb", 400, "id: has a slash"),
                get("an escaped backslash", "/wallet/a%5Cb", 400, "id: has a slash or a backslash"),
                get("a null character", "/wallet/a%00b", 400, "id: has a control character"),
                get("a line break", "/wallet/a%0Ab", 400, "id: has a control character"),
                get("a C1 control character", "/wallet/%C2%85", 400, "id: has a control character"),
                get("a truncated escape", "/wallet/a%2", 400, ""),
                get("a malformed escape", "/wallet/a%zz", 400, ""),
                get("an id that is not UTF-8", "/wallet/%ff", 400, "id: is not valid UTF-8"),
                get("an overlong slash", "/wallet/%c0%af", 400, "id: is not valid UTF-8"),
                get("an escaped surrogate", "/wallet/%ed%a0%80", 400, "id: is not valid UTF-8"),
                get("a long id", "/wallet/" + "i".repeat(513), 414, "id: is longer than 512 bytes"),
                get("a long id of few letters", "/wallet/" + "%F0%9F%90%9D".repeat(129), 414, "id: is longer than 512"),
                get("a huge id", "/wallet/" + "i".repeat(9_000), 414, "longer than 8192 bytes"),
                get("no slash at all", "wallet/a", 400, ""),
                get("a star", "*", 400, ""),
                get("another scheme", "ftp://h/wallet/a", 400, ""));
    }

    private static Stream<Row> methods() {
        return Stream.of(
                raw("GET on a command", "GET " + at("deposit") + " HTTP/1.1\r\nHost: h\r\n\r\n", 405, "allows POST"),
                raw("HEAD on a command", "HEAD " + at("deposit") + " HTTP/1.1\r\nHost: h\r\n\r\n", 405, "Allow: POST"),
                raw("POST without a method", "POST /wallet/a HTTP/1.1\r\nHost: h\r\n\r\n", 405, "allows GET, HEAD"),
                raw("PUT", "PUT /wallet/a/deposit HTTP/1.1\r\nHost: h\r\n\r\n", 405, "Allow: POST"),
                raw("DELETE", "DELETE /wallet/a/get HTTP/1.1\r\nHost: h\r\n\r\n", 405, "DELETE is not allowed for"),
                raw(
                        "OPTIONS of an unknown type",
                        "OPTIONS /purse/a/get HTTP/1.1\r\nHost: h\r\n\r\n",
                        404,
                        "no type purse"),
                raw("TRACE", "TRACE /wallet/a HTTP/1.1\r\nHost: h\r\n\r\n", 405, "TRACE is not allowed for"),
                raw("CONNECT", "CONNECT h:80 HTTP/1.1\r\nHost: h\r\n\r\n", 400, "CONNECT"),
                raw("an unknown HTTP method", "BREW /wallet/a HTTP/1.1\r\nHost: h\r\n\r\n", 405, "unknown HTTP method"),
                raw(
                        "a GET with a body",
                        "GET /wallet/a HTTP/1.1\r\nHost: h\r\nContent-Length: 2\r\n\r\n{}",
                        400,
                        "no body"));
    }

    private static Stream<Row> wire() {
        return Stream.of(
                raw("another protocol", "\u0016\u0003\u0001\u0000\u0000", 400, "malformed-request"),
                raw("an unknown version", "GET /wallet/a HTTP/3.0\r\nHost: h\r\n\r\n", 400, "HTTP/1.1"),
                raw("no version", "GET /wallet/a\r\n\r\n", 400, ""),
                raw("no host", "GET /wallet/a HTTP/1.1\r\n\r\n", 400, "Host"),
                raw(
                        "two lengths",
                        "POST /wallet/a/deposit HTTP/1.1\r\nHost: h\r\nContent-Length: 2\r\n"
                                + "Content-Length: 3\r\n\r\n{} ",
                        400,
                        "Content-Length"),
                raw(
                        "a malformed length",
                        "POST /wallet/a/deposit HTTP/1.1\r\nHost: h\r\nContent-Length: x\r\n\r\n",
                        400,
                        "Content-Length"),
                raw(
                        "length and chunks",
                        "POST /wallet/a/deposit HTTP/1.1\r\nHost: h\r\nContent-Length: 2\r\n"
                                + "Transfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
                        400,
                        "Content-Length"),
                raw(
                        "a bad chunk",
                        "POST /wallet/a/deposit HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n",
                        400,
                        "body is incomplete"),
                raw("a malformed header", "GET /wallet/a HTTP/1.1\r\nHost: h\r\nno colon\r\n\r\n", 400, ""));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void is_refused_with_a_problem_that_names_the_cause(Row row) {
        var before = SERVER.entities.stored();

        var answer = SERVER.raw(row.request());

        var isHead = new String(row.request(), StandardCharsets.ISO_8859_1).startsWith("HEAD");
        assertThat(answer).startsWith("HTTP/1.1 " + row.status() + " ");
        assertThat(answer).contains("Content-Type: application/problem+json");
        assertThat(answer.replace("\\\"", "\"")).contains(row.cause());
        if (!isHead) assertThat(answer).contains("\"status\":" + row.status(), "\"type\":\"urn:parvi:problem:");
        assertThat(SERVER.entities.stored()).isEqualTo(before);
    }

    @Test
    void an_entity_that_rejects_an_enum_number_in_the_words_of_parvi_keeps_its_code() {
        var body = "{\"nested\": {\"colour\": 7}}";
        var detail = "nested.colour: 7 is not one of COLOUR_UNSPECIFIED, RED, BLUE";

        assertThat(SERVER.raw(body("", at("keep"), body, 0, "").request())).contains("problem:invalid-body", detail);
        assertThat(SERVER.raw(body("", "/wallet/picky/keep", body, 0, "").request()))
                .contains("problem:invalid-argument", detail);
    }

    /** Control: valid requests that are sent in the same way store events. */
    @Test
    void the_same_requests_without_a_fault_are_stored() {
        var before = SERVER.entities.stored();

        assertThat(SERVER.raw(body("", "{\"amount\": 1, \"note\": \"\", \"items\": [{\"price\": 2}]}", 0, "")
                        .request()))
                .startsWith("HTTP/1.1 200 ");
        assertThat(SERVER.raw(body("", at("keep"), "{\"nested\":".repeat(60) + "{}" + "}".repeat(60), 0, "")
                        .request()))
                .startsWith("HTTP/1.1 200 ");
        assertThat(SERVER.raw(header("", "If-Match: *", 0, "").request())).startsWith("HTTP/1.1 200 ");
        assertThat(SERVER.raw(chunked("", 10, 0, "").request())).startsWith("HTTP/1.1 200 ");
        assertThat(SERVER.raw(binary("", new byte[] {0x08, 0x01}, 0, "").request()))
                .startsWith("HTTP/1.1 200 ");
        assertThat(SERVER.entities.stored()).isEqualTo(before + 5);
    }

    /**
     * The byte E4 starts a character of three bytes. Pekko takes the line end for the other two, so the length disappears, and
     * what a proxy has passed on as a body would be the next request.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "X-A: \u00e4\r\nContent-Length: LENGTH",
                "Content-Type: text/plain; a=\"\u00e4\r\nContent-Length: LENGTH\"",
                "Connection: \u00e4\r\nContent-Length: LENGTH",
                "Expect: \u00e4\r\nContent-Length: LENGTH",
                "Accept: \u00e4\r\nContent-Length: LENGTH",
                "Upgrade: \u00e4\r\nContent-Length: LENGTH",
                "Transfer-Encoding: \u00e4\r\nContent-Length: LENGTH"
            })
    void a_byte_that_swallows_a_line_end_smuggles_no_second_request(String headers) {
        var before = SERVER.entities.stored();
        var hidden = "POST /wallet/a/deposit HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n";

        var answer = SERVER.raw("GET /wallet/a HTTP/1.1\r\nHost: h\r\n"
                + headers.replace("LENGTH", Integer.toString(hidden.length())) + "\r\n\r\n" + hidden);

        assertThat(answer).containsOnlyOnce("HTTP/1.1 ").startsWith("HTTP/1.1 4");
        assertThat(SERVER.entities.stored()).isEqualTo(before);
    }

    private static String at(String method) {
        return "/wallet/a/" + method;
    }

    private static String show(String query) {
        return at("show") + "?" + query;
    }

    private static byte[] latin(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static Row raw(String name, String request, int status, String cause) {
        return new Row(name, latin(request), status, cause);
    }

    private static Row get(String name, String path, int status, String cause) {
        return raw(name, "GET " + path + " HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n", status, cause);
    }

    private static Row body(String name, String body, int status, String cause) {
        return body(name, at("deposit"), body, status, cause);
    }

    private static Row body(String name, String path, String body, int status, String cause) {
        return post(name, path, body.getBytes(StandardCharsets.UTF_8), status, cause);
    }

    private static Row binary(String name, byte[] body, int status, String cause) {
        return post(name, at("deposit"), body, status, cause, "Content-Type: application/protobuf");
    }

    private static Row message(String name, Everything.Builder body, String cause) {
        var bytes = body.build().toByteArray();
        return post(name, at("keep"), bytes, 400, cause, "Content-Type: application/protobuf");
    }

    private static Row header(String name, String header, int status, String cause) {
        return post(name, at("deposit"), latin("{}"), status, cause, header);
    }

    private static Row chunked(String name, int chunks, int status, String cause) {
        var chunk = Integer.toHexString(1000) + "\r\n" + " ".repeat(1000) + "\r\n";
        var head = "POST " + at("deposit")
                + " HTTP/1.1\r\nHost: h\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n";
        return raw(name, head + chunk.repeat(chunks) + "2\r\n{}\r\n0\r\n\r\n", status, cause);
    }

    private static Row post(String name, String path, byte[] body, int status, String cause, String... headers) {
        var head = "POST " + path + " HTTP/1.1\r\nHost: h\r\nConnection: close\r\nContent-Length: " + body.length
                + "\r\n" + (headers.length == 0 ? "" : String.join("\r\n", headers) + "\r\n") + "\r\n";
        var request = new byte[head.length() + body.length];
        System.arraycopy(latin(head), 0, request, 0, head.length());
        System.arraycopy(body, 0, request, head.length(), body.length);
        return new Row(name, request, status, cause);
    }
}
