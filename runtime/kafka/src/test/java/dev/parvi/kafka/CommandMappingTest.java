package dev.parvi.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.parvi.http.ExternalMessages;
import dev.parvi.http.ExternalMessages.Format;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.samples.bank.Account;
import dev.parvi.samples.bank.AccountClient;
import dev.parvi.samples.bank.GetRequest;
import dev.parvi.testkit.InMemoryEntities;
import java.time.Clock;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandMappingTest {
    private static final byte[] KEY = "ida".getBytes(UTF_8);

    @ParameterizedTest
    @CsvSource({
        "PROTOBUF, 0805",
        "PROTOBUF, 000000002a 00 0805",
        // The first message inside of the 65th of another file.
        "PROTOBUF, 000000002a 04800100 0805",
        "JSON, 000000002a 7b22616d6f756e74223a357d"
    })
    void a_value_may_have_the_header_of_a_schema_registry(Format format, String value) throws Exception {
        var entities = InMemoryEntities.of(Clock.systemUTC(), new Account());

        work(format, KEY, value).sender().send(entities).toCompletableFuture().join();

        var account = AccountClient.of(entities).get("ida", GetRequest.getDefaultInstance());
        assertThat(account.join().getBalance()).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({"JSON, 000000002a 0a", "PROTOBUF, 000000002a", "PROTOBUF, 000000002a 0a", "PROTOBUF, 000000002a 01"})
    void the_reason_for_another_format_names_the_registry(Format format, String value) {
        assertThatThrownBy(() -> work(format, KEY, value))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("after the header of a schema registry: ");
    }

    @Test
    void a_header_that_names_another_message_is_refused() {
        assertThatThrownBy(() -> work(Format.PROTOBUF, KEY, "000000002a 0202 0805"))
                .hasMessageContaining("names bank.v1.WithdrawRequest");
    }

    @Test
    void binary_keys_do_not_become_one_id() {
        assertThatThrownBy(() -> work(Format.PROTOBUF, bytes("ff"), "0805")).hasMessageContaining("UTF-8");
    }

    @Test
    void a_key_of_a_registry_is_no_id() {
        assertThatThrownBy(() -> work(Format.PROTOBUF, bytes("000000002a 06696461"), "0805"))
                .hasMessageContaining("schema registry");
    }

    private static RecordMapping.Work work(Format format, byte[] key, String value) {
        var type = new Account().type();
        var in = new KafkaSettings.In("in", "deposits", "account", "Deposit", "key", format, "", "refused");
        var messages = new ExternalMessages(List.of(type), HttpSettings.from(ConfigFactory.load()));
        return new CommandMapping(type, in, messages).of(new ConsumerRecord<>("deposits", 0, 0, key, bytes(value)));
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex.replace(" ", ""));
    }
}
