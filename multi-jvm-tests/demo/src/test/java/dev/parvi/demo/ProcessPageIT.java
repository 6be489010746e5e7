package dev.parvi.demo;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.deque.html.axecore.playwright.AxeBuilder;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import dev.parvi.entity.Retry;
import dev.parvi.entity.StepFailed;
import dev.parvi.process.ProcessContext;
import dev.parvi.samples.bank.AccountClient;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.samples.wires.WireProcess;
import dev.parvi.samples.wires.WireRequest;
import dev.parvi.samples.wires.WireResult;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Looks at processes in a real Chromium. */
@Timeout(TEST_SECONDS_MAX)
@Tag("console")
final class ProcessPageIT {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";
    private static final String HELD = "held";

    @TempDir
    static Path data;

    private static Chromium chromium;
    private static TestCluster cluster;
    private OpenConsole console;
    private Page page;

    /** Screens a wire at its third attempt, waits for its approval, and loses the answer of a fee. */
    private static final class ScreenedWire extends WireProcess {
        private final AtomicInteger screenings = new AtomicInteger();

        @Override
        protected WireResult run(WireRequest request, ProcessContext process) {
            if (process.id().equals(HELD)) throw new IllegalStateException("a bug");
            process.step("screen", key -> {
                if (process.id().equals(MARKUP)) throw new IOException(MARKUP);
                if (screenings.incrementAndGet() < 3) throw new IOException("the sanctions list answered 503");
            });
            awaitApprove(process, Duration.ofDays(1));
            try {
                process.step("charge fee", request.getFrom(), Retry.times(2), key -> {
                    throw new SocketTimeoutException("Read timed out");
                });
            } catch (StepFailed ignored) {
                // The fee may have been charged, so it stays unsettled.
            }
            AccountClient.blocking(process)
                    .deposit(
                            request.getTo(),
                            DepositRequest.newBuilder()
                                    .setAmount(request.getAmount())
                                    .build());
            return WireResult.newBuilder()
                    .setOutcome(WireResult.Outcome.COMPLETED)
                    .build();
        }
    }

    @BeforeAll
    @Timeout(TEST_SECONDS_MAX)
    static void start() {
        chromium = OpenConsole.requireChromium();
        var options = List.of("--set=parvi.console.commands=on", "--set=parvi.service.name=bank");
        cluster = TestCluster.startInOneJvm(data, 1, options, List.of(new ScreenedWire()));
    }

    @AfterAll
    static void stop() {
        if (chromium != null) chromium.close();
        if (cluster != null) cluster.close();
    }

    @BeforeEach
    void open() {
        console = OpenConsole.of(chromium, cluster.node("A").managementUrl());
        page = console.page();
    }

    @AfterEach
    void close() {
        console.close();
    }

    @Test
    void a_process_shows_its_messages_its_failures_its_wait_and_what_is_unsettled() throws IOException {
        begin("w1");
        show("entity/wire/w1");
        assertThat(console.row("Timeline", "waits for the signal Approve")).isVisible();
        assertThat(page.getByLabel("Request", exactly())).containsText("\"to\": \"bob\"");

        console.send("approve");

        assertThat(page.getByLabel("Result", exactly())).containsText("\"outcome\": \"COMPLETED\"");
        var screening = console.row("Timeline", "screen");
        assertThat(screening).containsText("after 3 attempts");
        assertThat(screening).containsText("java.io.IOException: the sanctions list answered 503");
        assertThat(screening.locator(".failed")).hasCount(2);
        assertThat(console.row("Timeline", "charge fee")).containsText("SocketTimeoutException: Read timed out");
        assertThat(requireNonNull(screening.locator("rect").first().boundingBox()).x)
                .isLessThan(requireNonNull(console.row("Timeline", "Deposit")
                                .locator("rect")
                                .boundingBox())
                        .x);
        assertThat(page.getByLabel("Unsettled effects")).containsText("the step \"charge fee\" with the key");
        assertThat(page.getByLabel("Conditions")).containsText("It has left an unsettled effect");
        assertThat(new AxeBuilder(page).analyze().getViolations()).isEmpty();
        console.picture("process");

        console.go("");
        assertThat(page.getByLabel("Conditions")).containsText("wire/w1 has left an unsettled effect.");
        assertThat(page.getByText("No problems found")).hasCount(0);
        assertThat(new AxeBuilder(page).analyze().getViolations()).isEmpty();
        console.picture("conditions");
        page.locator("li:has-text('unsettled-effects')")
                .getByText("All of wire")
                .click();
        assertThat(console.table("Processes").locator("tbody td:first-child")).hasText(new String[] {"wire/w1"});
        page.getByText("wire/w1").click();
        page.getByText("Mark as settled").click();
        page.getByLabel("Confirmation").getByText("Mark as settled").click();
        assertThat(console.row("Timeline", "marked as settled")).containsText("charge fee");
        assertThat(page.getByLabel("Unsettled effects")).hasCount(0);
    }

    @Test
    void a_held_process_is_found_from_the_first_page_and_is_retried_and_abandoned() throws IOException {
        begin(HELD);
        page.getByLabel("Conditions").locator("a:text-is('wire/" + HELD + "')").click();

        page.getByText("Retry", new Page.GetByTextOptions().setExact(true)).click();
        page.getByLabel("Confirmation").getByText("Retry").click();
        assertThat(page.getByLabel("Confirmation")).hasCount(0);
        page.getByRole(AriaRole.BUTTON, OpenConsole.named("Abandon")).click();
        page.getByLabel("Confirmation").getByText("Abandon").click();

        assertThat(console.row("Timeline", "abandoned")).isVisible();
        assertThat(page.getByText("It was cancelled")).isVisible();
    }

    @Test
    void an_id_and_a_failure_stay_text_and_fit_the_screen_of_a_phone() throws IOException {
        var id = URLEncoder.encode(MARKUP, StandardCharsets.UTF_8).replace("+", "%20");
        begin(id);
        show("entity/wire/" + id);
        assertThat(console.row("Timeline", "screen")).containsText(MARKUP);
        assertThat(page.locator("h1")).hasText("wire/" + MARKUP);
        assertThat(page.locator("main img")).hasCount(0);
        page.setViewportSize(360, 740);
        assertThat((Boolean) page.evaluate("() => document.documentElement.scrollWidth <= innerWidth"))
                .isTrue();
    }

    @Test
    void the_explorer_has_the_name_of_the_service_and_tells_the_forms_of_a_query_apart() {
        page.navigate(cluster.url() + "/docs");

        assertThat(page).hasTitle("bank - API explorer");
        var summaries = page.locator("[id^=operations-account-] .opblock-summary-description");
        assertThat(summaries.first()).isVisible();
        assertThat(summaries.allTextContents()).hasSizeGreaterThan(3).doesNotHaveDuplicates();
    }

    private void show(String hash) {
        page.evaluate("hash => { location.hash = hash; }", "#/" + hash);
    }

    private static Page.GetByLabelOptions exactly() {
        return new Page.GetByLabelOptions().setExact(true);
    }

    private static void begin(String id) throws IOException {
        var request = "{\"from\": \"alice\", \"to\": \"bob\", \"amount\": 250000}";
        var answer = TestNode.send("POST", cluster.url() + "/wire/" + id + "/run", request, "Prefer", "respond-async");
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(202);
    }
}
