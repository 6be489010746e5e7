package dev.parvi.demo;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;

/** The console in a browser. Closing it fails if the browser has reported errors. */
final class OpenConsole implements AutoCloseable {
    private static final Path PICTURES = Path.of("target", "pictures");
    private static final int SOON_MILLIS = 60_000;
    private static final String ENTITY = "entity/";
    private static final Map<String, String> TITLES = Map.of(
            "",
            "Cluster",
            "moves",
            "Moves",
            "entities",
            "Entities",
            "events",
            "Events",
            "processes",
            "Processes",
            "consumers",
            "Consumers",
            "scheduled",
            "Scheduled",
            "kafka",
            "Kafka",
            "timeline",
            "Timeline");

    private final Page page;
    private final List<String> complaints = new CopyOnWriteArrayList<>();

    private OpenConsole(Page page) {
        this.page = page;
        page.onConsoleMessage(message -> {
            if (message.type().equals("error") || message.type().equals("warning")) complaints.add(message.text());
        });
        page.onPageError(complaints::add);
    }

    /** Skips the test if Chromium is not installed. */
    static Chromium requireChromium() {
        var program = Chromium.find();
        assumeTrue(program.isPresent(), "skipped, not passed: it needs Chromium");
        PlaywrightAssertions.setDefaultAssertionTimeout(SOON_MILLIS);
        return Chromium.start(program.get());
    }

    static OpenConsole of(Chromium chromium, String managementUrl) {
        return of(chromium, managementUrl, 1200, 800, ColorScheme.LIGHT);
    }

    static OpenConsole of(Chromium chromium, String managementUrl, int width, int height, ColorScheme colours) {
        var console = new OpenConsole(chromium.page(width, height, colours));
        console.page.navigate(managementUrl + "/");
        assertThat(console.page.locator("main h1")).isVisible();
        return console;
    }

    Page page() {
        return page;
    }

    /** Opens another page and waits until it is displayed. */
    void go(String hash) {
        page.evaluate("hash => { location.hash = hash; }", "#/" + hash);
        var isOfEntity = hash.startsWith(ENTITY);
        var heading = isOfEntity ? hash.substring(ENTITY.length()) : TITLES.get(hash.replaceFirst("/.*", ""));
        assertThat(page.getByRole(AriaRole.HEADING, named(Objects.requireNonNull(heading))))
                .isVisible();
        if (isOfEntity) assertThat(page.locator(".command")).isVisible();
    }

    void send(String label) {
        page.getByRole(AriaRole.BUTTON, named("Send " + label)).click();
    }

    Locator table(String caption) {
        return page.getByRole(AriaRole.TABLE, named(caption));
    }

    Locator row(String caption, String name) {
        return table(caption)
                .getByRole(AriaRole.ROW)
                .filter(new Locator.FilterOptions().setHasText(name))
                .first();
    }

    static Page.GetByRoleOptions named(String name) {
        return new Page.GetByRoleOptions().setName(name).setExact(true);
    }

    void picture(String name) {
        // The header is sticky, and would cover the middle of the picture.
        page.evaluate("scrollTo(0, 0)");
        page.screenshot(new Page.ScreenshotOptions()
                .setPath(PICTURES.resolve(name + ".png"))
                .setFullPage(true));
    }

    /** Expects browser errors for responses that the test causes on purpose. */
    void expectComplaints(String pattern) {
        page.navigate("about:blank");
        complaints.removeIf(Pattern.compile(pattern).asPredicate());
    }

    @Override
    public void close() {
        page.navigate("about:blank");
        page.context().close();
        assertThat(complaints).isEmpty();
    }
}
