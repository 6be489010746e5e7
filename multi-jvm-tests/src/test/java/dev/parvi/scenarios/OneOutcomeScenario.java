package dev.parvi.scenarios;

import static dev.parvi.scenarios.Bank.COMPLETED;
import static dev.parvi.scenarios.Bank.CONSUMER;
import static dev.parvi.scenarios.Bank.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.runtime.command.Parvi;
import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Tests that neither operators nor clients can change the outcome of a consumer's command. The tests share a node; the last one stops it. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@NullMarked
class OneOutcomeScenario {
    @TempDir
    static Path folder;

    private static Bank bank;

    @BeforeAll
    static void start() {
        bank = new Bank(TestNode.start(folder.resolve("data")).awaitReady());
    }

    @AfterAll
    static void stop() {
        bank.node().close();
    }

    @Test
    @Order(1)
    void a_client_cannot_pay_a_transfer_with_its_own_withdrawal_under_the_key_of_the_consumer() {
        var key = withdrawalKey("forged", "mallory");
        bank.deposit("mallory", 100);
        assertThat(bank.command("/account/mallory/withdraw", "{\"amount\":100}", key)
                        .statusCode())
                .isEqualTo(200);

        assertThat(bank.transfer("forged", "mallory", "friend", 100)).isEqualTo(REFUSED);

        assertThat(bank.balance("friend")).isZero();
        assertThat(outcome("mallory", key)).as("the client's own outcome").isEqualTo(200);
    }

    @Test
    @Order(2)
    void a_client_can_neither_read_nor_replay_the_outcome_of_a_consumer() {
        var key = withdrawalKey("paid", "carol");
        bank.deposit("carol", 100);
        assertThat(bank.transfer("paid", "carol", "dave", 100)).isEqualTo(COMPLETED);

        assertThat(outcome("carol", key)).isEqualTo(404);
        assertThat(bank.command("/account/carol/withdraw", "{\"amount\":100}", key)
                        .statusCode())
                .isEqualTo(409);
    }

    @Test
    @Order(3)
    void a_refused_transfer_stays_refused_after_a_reset() {
        refuseAndFund("reset");

        bank.reset(CONSUMER);

        assertUnchanged(bank, "reset");
    }

    @Test
    @Order(4)
    @Tag("faults")
    void a_refused_transfer_stays_refused_after_an_export_an_import_and_a_reset() throws Exception {
        refuseAndFund("restore");
        assertThat(bank.node().terminate()).isZero();
        var backup = folder.resolve("backup.parvi").toString();
        parvi("export", backup, "--data", folder.resolve("data").toString());
        parvi("import", backup, "--data", folder.resolve("restored").toString());

        try (var node = TestNode.start(folder.resolve("restored")).awaitReady()) {
            var restored = new Bank(node);
            assertThat(restored.transfer("continued", "restore-nothing", "restore-payee", 1))
                    .as("the consumer runs without an operator")
                    .isEqualTo(REFUSED);
            assertUnchanged(restored, "restore");

            restored.reset(CONSUMER);

            assertUnchanged(restored, "restore");
            assertThat(isStopped(restored)).isFalse();
            assertThat(restored.transfer("new", "restore-payer", "restore-payee", 90))
                    .isEqualTo(COMPLETED);
        }
    }

    private static boolean isStopped(Bank bank) {
        return !bank.consumer(CONSUMER, "stopped").getStringValue().isEmpty();
    }

    /** A transfer of 70 is refused. Its payer then gets 100, and transfers 10. */
    private static void refuseAndFund(String name) {
        assertThat(bank.transfer(name + "-1", name + "-payer", name + "-payee", 70))
                .isEqualTo(REFUSED);
        bank.deposit(name + "-payer", 100);
        assertThat(bank.transfer(name + "-2", name + "-payer", name + "-payee", 10))
                .isEqualTo(COMPLETED);
        bank.awaitIdle(CONSUMER);
    }

    private static void assertUnchanged(Bank bank, String name) {
        bank.awaitIdle(CONSUMER);
        assertThat(bank.balance(name + "-payer")).isEqualTo(90);
        assertThat(bank.balance(name + "-payee")).isEqualTo(10);
        assertThat(bank.status(name + "-1")).isEqualTo(REFUSED);
        assertThat(bank.held(CONSUMER)).isEmpty();
    }

    private static String withdrawalKey(String transfer, String payer) {
        return CONSUMER + "/1/transfer/" + transfer + "/0/account/" + payer;
    }

    private static int outcome(String account, String key) {
        return bank.get("/account/" + account + "/commands/" + URLEncoder.encode(key, StandardCharsets.UTF_8))
                .statusCode();
    }

    private static void parvi(String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(ProcessNode.SMALL_JVM);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Parvi.class.getName()));
        command.addAll(List.of(arguments));
        var output = folder.resolve(arguments[0] + ".log");
        var process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        if (!process.waitFor(3, TimeUnit.MINUTES)) process.destroyForcibly().waitFor();
        assertThat(process.exitValue()).as(Files.readString(output)).isZero();
    }
}
