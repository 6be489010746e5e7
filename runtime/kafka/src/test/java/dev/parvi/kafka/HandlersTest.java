package dev.parvi.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.entity.EntityClient;
import dev.parvi.entity.Settings;
import dev.parvi.runtime.code.UserCode;
import dev.parvi.runtime.config.LayeredSettings;
import dev.parvi.samples.rides.Driver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

/** Tests how a node creates handlers. */
public final class HandlersTest {
    private static final List<String> CLOSED = new ArrayList<>();
    private static final String PRICES = Prices.class.getName();

    @Test
    void a_handler_of_two_topics_gets_its_settings_and_is_closed_once() {
        code(PRICES, Map.of("prices.currency", "EUR"), Map.of()).close();

        assertThat(CLOSED).containsOnlyOnce("EUR");
    }

    @Test
    void its_settings_are_needed_only_if_the_node_creates_it() {
        assertThatThrownBy(() -> code(PRICES, Map.of(), Map.of()))
                .hasMessageContaining("prices.currency, which " + PRICES + " reads, is missing");

        var given = new Prices(Settings.of(Map.of("prices.currency", "SEK"))) {};
        code(PRICES, Map.of(), Map.of(given.getClass().getName(), given)).close();
        code(PRICES, Map.of("parvi.node.consumers", "off"), Map.of()).close();
        assertThat(CLOSED).doesNotContain("SEK");
    }

    @Test
    void a_wrong_class_is_named_with_its_key() {
        assertThatThrownBy(() -> code("java.lang.Thread", Map.of(), Map.of()))
                .hasMessage("parvi.kafka.in[0].handler: java.lang.Thread must be a RecordHandler.");
        assertThatThrownBy(() -> code("Missing", Map.of(), Map.of()))
                .hasMessage("parvi.kafka.in[0].handler: there is no class Missing.");
    }

    private static UserCode code(String handler, Map<String, String> more, Map<String, Object> given) {
        var settings = new HashMap<String, Object>(more);
        settings.put("parvi.kafka.servers", "localhost:9092");
        settings.put(
                "parvi.kafka.in",
                List.of(Map.of("topic", "a", "handler", handler), Map.of("topic", "b", "handler", handler)));
        return UserCode.of(
                LayeredSettings.embedded(Map.of(), List.of(), settings), List.of(new Driver()), List.of(), given);
    }

    /** Takes a setting. */
    public static class Prices implements RecordHandler, AutoCloseable {
        private final String currency;

        public Prices(Settings settings) {
            currency = settings.string("prices.currency");
        }

        @Override
        public CompletionStage<?> handle(ConsumerRecord<byte[], byte[]> record, EntityClient entities) {
            return CompletableFuture.completedFuture(currency);
        }

        @Override
        public void close() {
            CLOSED.add(currency);
        }
    }
}
