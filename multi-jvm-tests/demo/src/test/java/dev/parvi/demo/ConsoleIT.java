package dev.parvi.demo;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static dev.parvi.demo.OpenConsole.named;
import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.deque.html.axecore.playwright.AxeBuilder;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the console with a real Chromium and a real node. */
@Timeout(TEST_SECONDS_MAX)
@Tag("console")
final class ConsoleIT {
    private static final int BYTES_MAX = 200_000;
    private static final List<String> PAGES = List.of(
            "",
            "moves",
            "entities/account",
            "entity/account/alice",
            "events",
            "processes",
            "consumers",
            "scheduled",
            "kafka",
            "timeline/1/account/alice");

    private static Chromium chromium;
    private static DemoCluster cluster;
    private static TestNode asked;

    private OpenConsole console;
    private Page page;

    @BeforeAll
    @Timeout(TEST_SECONDS_MAX)
    static void start() throws IOException {
        chromium = OpenConsole.requireChromium();
        cluster = DemoCluster.start(1);
        asked = cluster.nodes().get(0);
        deposit("account/alice", 5);
    }

    @AfterAll
    @Timeout(60)
    static void stop() {
        if (chromium != null) chromium.close();
        if (cluster != null) cluster.close();
    }

    @BeforeEach
    void open() {
        console = OpenConsole.of(chromium, asked.managementUrl());
        page = console.page();
    }

    @AfterEach
    void close() {
        console.close();
    }

    @Test
    void the_node_its_shards_and_the_busiest_entities_are_on_the_first_page() throws IOException {
        assertThat(console.row("Nodes", "node-1")).containsText("up");
        assertThat(console.table("Nodes")).containsText("coordinator");
        deposit("account/busy", 1);
        assertThat(console.table("Entities")).containsText("account/busy");
        assertThat(page.locator(".shards i")).hasCount(128);
        assertThat(page.locator(".shards"))
                .hasAttribute("aria-label", Pattern.compile("128 shards: .*node-1 has [1-9]"));
        assertThat(page.locator(".shards i:not(.unowned)").first()).isVisible();
    }

    @Test
    void an_entity_without_events_is_not_green_and_an_id_is_found_without_its_type() {
        console.go("entity/account/alcie");
        assertThat(page.getByLabel("Conditions")).containsText("It has no events.");

        page.getByRole(AriaRole.SEARCH).locator("input").fill("alice");
        page.keyboard().press("Enter");
        page.getByRole(AriaRole.LINK, named("account/alice")).click();
        assertThat(page.getByLabel("State as JSON")).containsText("balance");
    }

    @Test
    void the_place_survives_a_reload_and_the_back_button() throws IOException {
        for (var n = 0; n < 51; n++) deposit("account/page" + (100 + n), 1);
        console.go("entities/account");
        var found = console.table("Entities of type account");
        page.getByLabel("Ids that start with").fill("page");
        assertThat(found.locator("tbody tr").first()).containsText("page100");
        page.getByRole(AriaRole.BUTTON, named("Next page")).press("Enter");
        assertThat(found.locator("tbody tr")).hasCount(1);
        assertThat(page.getByRole(AriaRole.BUTTON, named("Next page"))).isFocused();

        page.reload();
        found.getByText("account/page150").click();
        page.goBack();
        assertThat(found.locator("tbody tr")).hasCount(1);
        page.goBack();
        assertThat(found.locator("tbody tr")).hasCount(50);
        assertThat(page.getByLabel("Ids that start with")).hasValue("page");
    }

    @Test
    void a_page_that_was_opened_during_an_outage_recovers() {
        page.route("**/processes", Route::abort);
        console.go("processes");
        assertThat(page.getByRole(AriaRole.ALERT)).containsText("This node does not respond");

        page.unrouteAll();

        assertThat(console.table("Processes")).isVisible();
        console.expectComplaints("ERR_FAILED");
    }

    @Test
    void a_command_that_follows_another_is_no_retry_and_the_focus_stays() throws IOException {
        console.go("entity/account/again");
        for (var command : List.of("deposit", "withdraw")) {
            page.getByLabel("Command or query").selectOption("account_" + command);
            page.getByLabel("amount").fill("7");
            page.keyboard().press("Enter");
            assertThat(page.getByText("Answered at revision")).isVisible();
            assertThat(page.getByLabel("amount")).isFocused();
        }
        page.getByLabel("Command or query").selectOption("account_deposit");
        console.send("deposit");

        assertThat(page.getByText("Answered at revision 3.")).isVisible();
        assertThat(balance("again")).contains("\"balance\":\"7\"");
    }

    @Test
    void a_page_loads_only_from_its_node_and_is_small() {
        var loaded = page.evaluate("""
                () => [...performance.getEntriesByType("resource"), ...performance.getEntriesByType("navigation")]
                  .map((each) => [each.name, each.decodedBodySize, each.encodedBodySize])""");
        var files = ((List<?>) requireNonNull(loaded))
                .stream().map(each -> (List<?>) each).toList();
        assertThat(files)
                .hasSizeGreaterThan(10)
                .allSatisfy(file -> assertThat((String) file.get(0)).startsWith(asked.managementUrl()));
        var ofPage = files.stream()
                .filter(file -> ((String) file.get(0)).contains("/console/"))
                .toList();
        System.out.println("console: " + sum(ofPage, 1) + " bytes, " + sum(ofPage, 2)
                + " on the way; first paint after "
                + page.evaluate("() => performance.getEntriesByName('first-contentful-paint')[0]?.startTime") + " ms");
        assertThat(sum(ofPage, 1)).isBetween(40_000, BYTES_MAX);
    }

    private static int sum(List<? extends List<?>> files, int column) {
        return files.stream()
                .mapToInt(file -> ((Number) file.get(column)).intValue())
                .sum();
    }

    @Test
    void an_operator_signs_in_with_a_token() {
        // This node is open, so the test refuses requests in its place.
        page.route(Pattern.compile("/(status|top|shards|settings)$"), route -> {
            if ("Bearer t".equals(route.request().headers().get("authorization"))) route.resume();
            else
                route.fulfill(new Route.FulfillOptions()
                        .setStatus(401)
                        .setContentType("application/problem+json")
                        .setBody("{\"code\": \"unauthenticated\", \"detail\": \"Send a token.\"}"));
        });
        page.getByLabel("Token").fill("t");
        page.getByRole(AriaRole.BUTTON, named("Sign in")).click();
        assertThat(console.row("Nodes", "node-1")).containsText("up");
        console.expectComplaints("401");
    }

    @Test
    void the_slider_shows_earlier_states_and_their_differences() throws IOException {
        for (var amount = 1; amount <= 5; amount++) deposit("account/past", amount);
        console.go("entity/account/past");
        var state = page.getByLabel("State as JSON");
        assertThat(state).containsText("\"balance\": \"15\"");
        page.getByLabel("Revision", new Page.GetByLabelOptions().setExact(true)).fill("3");
        assertThat(state).containsText("\"balance\": \"6\"");
        assertThat(console.table("Changed since revision 2")).containsText("balance36");
        page.getByLabel("compare with").fill("5");
        assertThat(console.table("Changed since revision 5")).containsText("balance156");
        page.getByLabel("Show the state at revision 1").click();
        assertThat(state).containsText("\"balance\": \"1\"");
        console.picture("entity");
        page.getByRole(AriaRole.BUTTON, named("Now")).click();
        assertThat(state).containsText("\"balance\": \"15\"");
        assertThat(console.table("Latest commands")).containsText("Deposit");
    }

    @Test
    void a_form_made_of_the_proto_sends_a_command_and_the_same_key_does_nothing_twice() throws IOException {
        console.go("entity/account/formed");
        page.getByLabel("amount").fill("7");
        console.send("deposit");
        assertThat(page.getByText("Answered at revision 1.")).isVisible();
        // The key must be the same after visiting another page.
        page.getByLabel("Command or query").selectOption("account_get");
        console.send("get");
        assertThat(page.getByLabel("Reply")).containsText("\"balance\": \"7\"");
        page.getByLabel("Command or query").selectOption("account_deposit");
        console.send("deposit");
        assertThat(page.getByText("the stored answer of an earlier attempt")).isVisible();
        assertThat(balance("formed")).contains("\"balance\":\"7\"");
        // Another amount makes it a different command.
        page.getByLabel("amount").fill("8");
        console.send("deposit");
        assertThat(page.getByText("Answered at revision 2.")).isVisible();
        assertThat(balance("formed")).contains("\"balance\":\"15\"");
        assertThat(console.table("Events")).containsText("{\"deposited\":{\"amount\":\"8\"}}");
    }

    @Test
    void a_rejection_is_displayed_with_its_message_and_field() {
        console.go("entity/room/r1");
        page.getByLabel("Command or query").selectOption("room_hold");
        page.getByLabel("bookingId").fill("b1");
        page.getByLabel("firstNight").fill("tomorrow");
        page.getByLabel("nights").fill("99");
        console.send("hold");
        var form = page.locator("section[aria-label=Command]");
        assertThat(form.locator(".problem")).isVisible();
        assertThat(form.locator("[aria-live]")).containsText("firstNight");
        console.expectComplaints("400");
    }

    @Test
    void a_deletion_is_the_last_command_and_needs_a_confirmation() throws IOException {
        var watch = asked.url() + "/playback/gone/watch";
        TestNode.send("POST", watch, "{\"titleId\": \"film\", \"positionSeconds\": 1, \"lengthSeconds\": 9}");
        console.go("entity/playback/gone");
        assertThat(page.getByRole(AriaRole.BUTTON, named("Send watch"))).isVisible();
        page.getByLabel("Command or query").selectOption("playback_delete_entity");
        console.send("delete");
        // The browser requires the checkbox and sends nothing without it.
        var isComplete =
                page.evaluate("() => document.querySelector('section[aria-label=Command] form').checkValidity()");
        assertThat((Boolean) isComplete).isFalse();
        assertThat(page.locator("[aria-live] > *")).hasCount(0);
        page.getByLabel("Delete this entity permanently").check();
        console.send("delete");
        assertThat(page.locator("[aria-live] .well")).containsText("Answered");
        assertThat(TestNode.send("GET", asked.url() + "/playback/gone", "").statusCode())
                .isEqualTo(410);
    }

    @Test
    void a_read_only_console_sends_only_queries(@TempDir Path folder) throws IOException {
        try (var other = TestNode.start(folder)) {
            other.awaitReady();
            page.navigate(other.managementUrl() + "/console/#/entity/account/zoe");
            assertThat(page.getByRole(AriaRole.BUTTON, named("Send deposit"))).isDisabled();
            page.getByLabel("Command or query").selectOption("account_get");
            console.send("get");
            assertThat(page.getByLabel("Reply")).containsText("\"balance\": \"0\"");
            var refused = page.evaluate("""
                    () => fetch("/edge/account/zoe/deposit", { method: "POST", body: '{"amount": 1}' })
                      .then((answer) => answer.text())""");
            assertThat((String) refused).contains("\"read-only\"").contains("parvi.console.commands=on");
            assertThat(TestNode.send("GET", other.url() + "/account/zoe", "").body())
                    .contains("\"balance\":\"0\"");
            console.expectComplaints("403");
        }
    }

    @Test
    void types_that_the_node_does_not_serve_are_listed_with_the_most_similar_one() {
        var unserved = "\"unservedTypes\":[{\"type\":\"acount<b>\",\"nearest\":\"account\"}]";
        page.route("**/status", route -> {
            var answer = route.fetch();
            var body = answer.text().replace("\"unservedTypes\":[]", unserved);
            route.fulfill(new Route.FulfillOptions().setResponse(answer).setBody(body));
        });
        console.go("entities");
        assertThat(page.getByLabel("Types that are not served")).containsText("acount<b>, similar to account");
        page.unrouteAll();
    }

    @Test
    void entities_are_listed_by_their_fields() throws IOException {
        var open = "{\"seller\": \"bob\", \"endsAt\": \"2100-01-01T00:00:00Z\"}";
        assertThat(TestNode.send("POST", asked.url() + "/auction/vase/open", open)
                        .statusCode())
                .isEqualTo(200);
        console.go("entities/auction");
        var found = console.table("Entities of type auction");
        page.getByLabel("Index").selectOption("sale.seller, endsAt");
        page.getByLabel("sale.seller is").fill("bob");
        assertThat(found).containsText("vase");
        page.getByLabel("and before").fill("2099-01-01T00:00");
        assertThat(page.getByText("There is no such entity.")).isVisible();
        page.getByLabel("Index").selectOption("status, endsAt");
        page.getByLabel("status is").selectOption("STATUS_OPEN");
        assertThat(found).containsText("vase");
        console.picture("entities");

        console.go("scheduled");
        assertThat(console.row("Scheduled commands", "auction/vase")).containsText("Close");
        console.picture("scheduled");
    }

    @Test
    void an_event_links_to_its_causes_and_effects() throws IOException {
        deposit("account/giver", 5);
        TestNode.send(
                "POST",
                asked.url() + "/transfer/gift/start",
                "{\"from\": \"giver\", \"to\": \"taker\", \"amount\": 5}");
        console.go("entity/account/taker");
        page.getByLabel("Timeline of revision 1").click();
        assertThat(console.table("Timeline").locator("tbody td:nth-child(4)"))
                .hasText(new String[] {"Start", "Withdraw", "Report", "Deposit", "Report"});
        assertThat(page.locator("tr.chosen")).containsText("transfer/gift #2");
        console.picture("timeline");
    }

    @Test
    void failed_events_are_repeated_together() throws IOException {
        deposit("account/many", 5);
        TestNode.send("POST", asked.url() + "/account/brim/deposit", "{\"amount\": \"" + Long.MAX_VALUE + "\"}");
        for (var id : List.of("m1", "m2"))
            TestNode.send(
                    "POST",
                    asked.url() + "/transfer/" + id + "/start",
                    "{\"from\": \"many\", \"to\": \"brim\", \"amount\": 1}");
        console.go("consumers");
        for (var id : List.of("m1", "m2"))
            page.getByLabel("Select transfer/" + id).check();
        assertThat(console.row("Consumers", "transfer-steps")).containsText("failed ones wait");

        page.getByRole(AriaRole.BUTTON, named("Repeat 2 selected events")).click();
        assertThat(page.getByRole(AriaRole.STATUS)).hasText("Repeated 2 of 2.");
        // The rejection is the command's only outcome, so the other tests would see these events.
        for (var id : List.of("m1", "m2"))
            assertThat(TestNode.send(
                                    "POST",
                                    asked.managementUrl() + "/consumers/skip/transfer-steps/transfer/" + id
                                            + "?revision=2",
                                    "")
                            .statusCode())
                    .isEqualTo(200);
    }

    @Test
    void the_topics_of_kafka_have_their_figures() {
        console.go("kafka");
        assertThat(page.locator("main")).containsText("This node has no topics");
        // KafkaIT tests this answer with a broker.
        page.route(
                "**/topics",
                route -> route.fulfill(new Route.FulfillOptions()
                        .setContentType("application/json")
                        .setBody("""
                {"incoming": [{"topic": "positions", "receiver": "driver Move", "lag": "1200", "deadLetterTopic": "positions.dead-letters"}],
                 "outgoing": [{"topic": "moves", "entityType": "transfer", "consumer": "transfer-steps", "exactlyOnce": true}]}""")));
        assertThat(console.row("Incoming topics", "positions")).containsText("1,200");
        assertThat(console.row("Outgoing topics", "moves")).containsText("exactly once");
        console.picture("kafka");
        page.unrouteAll();
    }

    @Test
    void events_appear_as_they_happen() throws IOException {
        page.waitForResponse(
                answer -> answer.url().contains("/account/events")
                        && !answer.url().contains("cursor=now"),
                () -> console.go("events"));
        deposit("account/fed", 3);
        assertThat(console.row("Events from now on, the latest first", "account/fed"))
                .containsText("deposited");
        console.picture("events");
    }

    @Test
    void an_event_that_failed_is_repeated_or_skipped_after_a_confirmation() throws IOException {
        deposit("account/payer", 5);
        TestNode.send("POST", asked.url() + "/account/full/deposit", "{\"amount\": \"" + Long.MAX_VALUE + "\"}");
        var start = asked.url() + "/transfer/%3Cimg%20src=x%3E/start";
        TestNode.send("POST", start, "{\"from\": \"payer\", \"to\": \"full\", \"amount\": 5}");
        console.go("consumers");
        assertThat(console.row("Consumers", "transfer-steps")).containsText("transfer");
        var failed = console.row("Events that failed", "transfer/<img src=x>");
        assertThat(failed).containsText("the balance would be too large");
        failed.getByText("Repeat").click();
        assertThat(failed).containsText("Deliver this event again now?");
        failed.getByText("Cancel").click();
        assertThat(failed.getByText("Repeat")).isFocused();
        failed.getByText("Skip").click();
        console.picture("consumers");
        failed.getByText("Skip").click();
        assertThat(console.table("Events that failed")).not().containsText("<img src=x>");
        assertThat(console.row("Consumers", "transfer-steps")).containsText("none");
        console.go("");
        assertThat(page.getByLabel("Conditions")).containsText("Event 2 of transfer/<img src=x> was skipped.");
    }

    @Test
    void an_entity_is_found_by_the_keyboard_alone() {
        page.keyboard().press("n");
        assertThat(page.getByRole(AriaRole.HEADING, named("Entities"))).isVisible();
        page.keyboard().press("/");
        page.keyboard().type("account/ali");
        assertThat(page.locator("datalist option[value='account/alice']")).hasCount(1);
        page.keyboard().type("ce");
        page.keyboard().press("Enter");
        assertThat(page.getByRole(AriaRole.HEADING, named("account/alice"))).isVisible();
        assertThat(page.getByLabel("State as JSON")).containsText("balance");
        assertThat(page.getByRole(AriaRole.SEARCH).locator("input")).isEmpty();
    }

    @Test
    void an_invalid_address_still_shows_a_page() {
        page.navigate(asked.managementUrl() + "/console/#/entity/%");
        page.reload();
        assertThat(page.getByRole(AriaRole.ALERT)).containsText("Specify a type and an id");
        page.navigate(asked.managementUrl() + "/console/#/constructor");
        assertThat(page.getByRole(AriaRole.HEADING, named("Cluster"))).isVisible();
        console.expectComplaints("400|404");
    }

    @Test
    void unreachable_members_keep_their_shards_and_restarted_ones_their_number() {
        var told = page.evaluate("""
                async () => {
                  const { overviewOf, changes } = await import("/console/cluster.js");
                  const member = (address) => ({ address, state: "Up", reachable: true });
                  const answer = (name, address, owned) => ({
                    top: { node: { name, address, management: "http://m" }, liveEntities: "1", commandsPerSecond: 1 },
                    shards: { node: { name, address }, types: [{ entityType: "account", entities: owned, unknown: false }] },
                  });
                  const seats = new Map();
                  const look = (addresses, answers, before) => overviewOf({
                    status: { node: "n-1", address: "a", types: ["account"], store: {}, members: addresses.map(member) },
                    top: { nodes: answers.map((each) => each.top), entities: [], types: [] },
                    shards: { shards: 3, nodes: answers.map((each) => each.shards) },
                  }, seats, before);
                  const texts = (before, after) => changes(before, after).map((change) => change.text);
                  const [one, two] = [answer("n-1", "a", { 0: 1 }), answer("n-2", "b", { 1: 1, 2: 1 })];
                  const first = look(["a", "b"], [one, two]);
                  const silent = look(["a", "b"], [one], first);
                  const taken = look(["a", "b"], [answer("n-1", "a", { 0: 1, 1: 1 })], silent);
                  const again = look(["a", "c"], [one, answer("n-2", "c", {})], taken);
                  return [
                    texts(first, silent).join(),
                    texts(silent, taken).join(),
                    String(first.nodes.get("b").seat === again.nodes.get("c").seat),
                  ];
                }""");
        assertThat((List<?>) told).isEqualTo(List.of("", "1 shard of account: n-2 → n-1", "true"));
    }

    @Test
    void a_page_with_a_form_can_be_used_by_everybody() {
        requireAccessible(console, "entity/account/alice");
    }

    @ParameterizedTest
    @EnumSource(names = {"LIGHT", "DARK"})
    void every_page_is_accessible(ColorScheme colours) {
        try (var other = OpenConsole.of(chromium, asked.managementUrl(), 1200, 800, colours)) {
            for (var each : PAGES) requireAccessible(other, each);
        }
    }

    private static void requireAccessible(OpenConsole console, String hash) {
        console.go(hash);
        assertThat(new AxeBuilder(console.page()).analyze().getViolations())
                .as(hash)
                .isEmpty();
    }

    @Test
    void pages_fit_the_screen_of_a_phone() {
        try (var phone = OpenConsole.of(chromium, asked.managementUrl(), 360, 740, ColorScheme.DARK)) {
            for (var each : PAGES) {
                phone.go(each);
                var fits = phone.page().evaluate("() => document.documentElement.scrollWidth <= innerWidth");
                assertThat((Boolean) fits).as(each).isTrue();
            }
            phone.picture("phone");
        }
    }

    private static void deposit(String entity, int amount) throws IOException {
        var answer = TestNode.send("POST", asked.url() + "/" + entity + "/deposit", "{\"amount\": " + amount + "}");
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    private static String balance(String id) throws IOException {
        return TestNode.send("GET", asked.url() + "/account/" + id, "").body();
    }
}
