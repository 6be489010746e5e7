package dev.parvi.http.streams;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.parvi.http.ExternalMessages;
import dev.parvi.http.ExternalMessages.Format;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.http.json.MessageShape;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the values of Kafka's records. Their readers may require each member, so none may disappear. */
final class ExternalEventsTest {
    private final ExternalMessages messages =
            new ExternalMessages(List.of(HistoryQueryTest.CAR), HttpSettings.from(ConfigFactory.defaultReference()));
    private final MessageShape shape = MessageShape.of(CarEvent.getDescriptor(), new HashMap<>());

    @Test
    void a_private_field_looks_like_one_that_is_not_set() {
        var driver = Driver.newBuilder().setName("Ann");
        var parked = Parked.newBuilder().setPlace("A1").setDriver(driver);
        var visible = CarEvent.newBuilder().setParked(parked).build();
        var event = CarEvent.newBuilder()
                .setParked(parked.setCode("1234").setDriver(driver.setLicence("B-77")))
                .build();

        assertThat(new String(messages.event(event, Format.JSON, shape).orElseThrow(), UTF_8))
                .isEqualTo("{\"parked\":{\"place\":\"A1\",\"code\":\"\","
                        + "\"driver\":{\"name\":\"Ann\",\"licence\":\"\"},\"passengers\":[]}}");
        assertThat(messages.event(event, Format.PROTOBUF, shape).orElseThrow()).isEqualTo(visible.toByteArray());
    }

    @Test
    void a_private_event_has_no_record() {
        var event = CarEvent.newBuilder()
                .setSearched(Searched.newBuilder().setBy("customs"))
                .build();
        assertThat(messages.event(event, Format.JSON, shape)).isEmpty();
    }
}
