package dev.parvi.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.samples.rides.Driver;
import dev.parvi.samples.rides.DriverClient;
import dev.parvi.samples.rides.GetRequest;
import dev.parvi.testkit.InMemoryEntities;
import java.time.Clock;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

class PositionHandlerTest {
    private final InMemoryEntities entities = InMemoryEntities.of(Clock.systemUTC(), new Driver());

    @Test
    void a_record_moves_the_driver() {
        var record = new ConsumerRecord<>("positions", 0, 7, "d7".getBytes(UTF_8), "48.1,11.6".getBytes(UTF_8));
        assertThat(new PositionHandler().handle(record, entities)).isCompleted();
        var driver = DriverClient.of(entities).get("d7", GetRequest.getDefaultInstance());
        assertThat(driver.join().getPosition().getLongitude()).isEqualTo(11.6);
    }
}
