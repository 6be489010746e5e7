package dev.parvi.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.samples.rides.Driver;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaSettingsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            servers = localhost                       | parvi.kafka.servers must be
            in = [{entity = driver}]                  | parvi.kafka.in[0].topic is missing
            in = [{topic = t, entity = bus, method = Move}]                 | parvi.kafka.in[0].entity: this node has no entity type "bus"
            in = [{topic = t, entity = driver, method = Get}]               | parvi.kafka.in[0].method: driver has no command "Get"
            in = [{topic = t, entity = driver, method = Move, id = name}]   | parvi.kafka.in[0].id must be "key" or a string field
            in = [{topic = t, handler = A, method = Move}]                  | parvi.kafka.in[0] has no setting "method"
            out = [{topic = t, entity = driver, format = xml}]              | parvi.kafka.out[0].format must be json or protobuf
            out = [{topic = t, entity = driver, old-events = maybe}]        | parvi.kafka.out[0].old-events must be on or off
            client.acks = 1                           | parvi.kafka.client.acks cannot be set to another value than all: records could be lost
            client.session.timeout.ms = 6000          | parvi.kafka.client.session.timeout.ms must be a number of at least 10000
            client.delivery.timeout.ms = 2000         | parvi.kafka.client.delivery.timeout.ms must be at least
            client.retries = 0                        | parvi.kafka.client: Must set retries
            client.config.providers = file            | parvi.kafka.client.config.providers.file.class is missing
            client.heartbeat.interval.ms = 10000, in = [{topic = t, handler = A}] | parvi.kafka.client.heartbeat.interval.ms must be less
            client.sasl.jaas.config = "secret"        | parvi.kafka.client.sasl.jaas.config must have the form
            client.security.protocol = secret         | parvi.kafka.client.security.protocol must be a valid string""")
    void a_wrong_setting_is_named(String setting, String message) {
        assertThatThrownBy(() -> connect(setting))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(message)
                .hasMessageNotContaining("secret");
    }

    @Test
    void exactly_once_needs_a_store_that_does_not_repeat_events() {
        var config = ConfigFactory.parseString(
                        "parvi.persistence.store = \"cassandra://localhost/parvi\", parvi.kafka {servers = \"localhost:9092\","
                                + " out = [{topic = t, entity = driver, exactly-once = on}]}")
                .withFallback(ConfigFactory.load());
        assertThatThrownBy(() -> KafkaSettings.from(config))
                .hasMessageStartingWith("parvi.kafka.out[0].exactly-once needs SQLite or PostgreSQL");
    }

    @Test
    void nothing_is_connected_without_topics() {
        var config = ConfigFactory.load();
        assertThat(new KafkaConnector().of(config, HttpSettings.from(config), List.of(new Driver()), Map.of()))
                .isEmpty();
    }

    private static void connect(String setting) {
        var config = ConfigFactory.parseString("parvi.kafka { " + setting + " }")
                .withFallback(ConfigFactory.parseString(
                        "parvi.kafka { servers = \"localhost:9092\"" + ", out = [{topic = other, entity = driver}] }"))
                .withFallback(ConfigFactory.load())
                .resolve();
        new KafkaConnection(KafkaSettings.from(config), HttpSettings.from(config), List.of(new Driver()), Map.of());
    }
}
