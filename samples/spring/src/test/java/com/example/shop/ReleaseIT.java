package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Needs the command {@code parvi}, so it runs only by its name: {@code mvn verify -Dit.test=ReleaseIT -Dparvi.command=FILE}. */
final class ReleaseIT {
    private static final String PURCHASE = new UUID(0, 1).toString();

    @TempDir
    Path folder;

    @Test
    void verify_names_the_purchases_that_a_step_without_a_marker_would_hold() throws Exception {
        var first = Releases.first(folder);
        try (var provider = new Provider()) {
            provider.loseAnswers(true);
            try (var shop = ShopProcess.start(first, folder, provider, new Tokens())) {
                shop.send("organizer", "POST", "/office/concerts/jazz", "{\"seats\": 5, \"centsPerSeat\": 1}")
                        .join();
                shop.send("ann", "PUT", "/checkouts/" + PURCHASE, "{\"concert\": \"jazz\", \"seats\": 1}")
                        .join();
                await().atMost(ShopProcess.LIMIT).until(() -> !provider.paid().isEmpty());
            }
            Files.delete(folder.resolve("shop.db"));
            assertThat(parvi(0, "", "openapi", "--entities", Releases.SECOND)).contains("/checkout/{id}/run");
            assertThat(parvi(2, "", "verify", "--entities", Releases.SECOND)).contains("shop.payments");

            var url = provider.url();
            assertThat(parvi(0, url, "verify", "--entities", Releases.SECOND, "--compare-with", first))
                    .contains("no problems");
            assertThat(parvi(6, url, "verify", "--entities", Releases.withoutMarker(folder)))
                    .containsPattern("checkout/" + PURCHASE + " .* would be held by checkout-process.*fraud-check");
            assertThat(provider.screenings()).isZero();
            assertThat(folder.resolve("shop.db")).as("schema.sql has not run").doesNotExist();
            assertThat(parvi(2, url, "run", "--entities", Releases.SECOND.getParent()))
                    .contains("java -jar");
        }
    }

    private String parvi(int exitCode, String payments, Object... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(System.getProperty("parvi.command", "parvi")));
        for (var argument : arguments) command.add(String.valueOf(argument));
        var output = Files.createTempFile(folder, "parvi", ".log");
        var builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        if (!payments.isEmpty()) builder.environment().put("SHOP_PAYMENTS", payments);
        var process = builder.start();
        try {
            await().atMost(ShopProcess.LIMIT).until(() -> !process.isAlive());
        } finally {
            process.destroyForcibly().waitFor();
        }
        assertThat(process.exitValue()).as(Files.readString(output)).isEqualTo(exitCode);
        return Files.readString(output);
    }
}
