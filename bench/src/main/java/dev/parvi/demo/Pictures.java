package dev.parvi.demo;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Takes the screenshots of the documentation: each page of the console while the nodes are under load. */
final class Pictures {
    private static final int WIDTH = 1200;
    private static final int HEIGHT = 800;
    private static final int SETTLED_MILLIS = 3_000;
    /** The time before a node is killed, while it is down, and after its restart. */
    private static final int LOOK_ON_MILLIS = 45_000;

    private final Path folder;
    private final Consumer<Path> progress;

    Pictures(Path folder, Consumer<Path> progress) {
        this.folder = folder;
        this.progress = progress;
    }

    /** Takes the screenshots. Kills and restarts the second node. */
    void take(Chromium chromium, List<ProcessNode> nodes) throws IOException {
        var console = nodes.get(0).managementUrl() + "/console/";
        var page = chromium.page(WIDTH, HEIGHT, ColorScheme.LIGHT);
        var phone = chromium.page(390, 844, ColorScheme.DARK);
        page.navigate(console);
        phone.navigate(console);
        page.waitForTimeout(LOOK_ON_MILLIS);
        take(page, "", "cluster");
        take(phone, "", "phone");
        take(page, "entities/account", "entities");
        take(page, "events", "events");
        page.navigate(console + "#/entity/account/alice");
        page.getByLabel("Revision", new Page.GetByLabelOptions().setExact(true)).fill("3");
        take(page, "entity/account/alice", "entity");
        TestNode.send(
                "POST",
                nodes.get(0).url() + "/transfer/rent/start",
                "{\"from\": \"alice\", \"to\": \"bob\", \"amount\": 1}");
        take(page, "timeline/1/transfer/rent", "timeline");

        nodes.get(1).kill();
        page.waitForTimeout(LOOK_ON_MILLIS);
        try (var back = nodes.get(1).restart()) {
            back.awaitReady();
            page.waitForTimeout(LOOK_ON_MILLIS);
            take(page, "moves", "moves");
        }
    }

    private void take(Page page, String hash, String name) {
        page.evaluate("hash => { location.hash = hash; }", "#/" + hash);
        page.waitForTimeout(SETTLED_MILLIS);
        var file = folder.resolve("console-" + name + ".png");
        page.screenshot(new Page.ScreenshotOptions().setPath(file));
        progress.accept(file);
    }
}
