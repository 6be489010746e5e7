package dev.parvi.samples.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import dev.parvi.testkit.InMemoryEntities;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class DoorTest {
    private final List<String> texted = new ArrayList<>();
    private final InMemoryEntities entities = InMemoryEntities.of(Clock.systemUTC(), new Door())
            .with(new DoorCallouts(), new Callout((_, technician, _) -> texted.add(technician)))
            .failingOnUnsettled();

    @Test
    void a_door_that_stays_open_calls_one_technician_after_the_other() {
        DoorClient.blocking(entities).open("room-7", Empty.getDefaultInstance());

        entities.advance(Duration.ofMinutes(6));
        assertThat(texted).containsExactly("ann");

        entities.advance(Duration.ofMinutes(10));
        assertThat(texted).containsExactly("ann", "bob");
    }

    @Test
    void a_door_that_is_closed_in_time_calls_no_technician() {
        DoorClient.blocking(entities).open("room-7", Empty.getDefaultInstance());
        entities.advance(Duration.ofMinutes(4));
        DoorClient.blocking(entities).close("room-7", Empty.getDefaultInstance());

        entities.advance(Duration.ofHours(1));
        assertThat(texted).isEmpty();
    }

    @Test
    void a_confirmation_ends_the_callout() {
        var callouts = CalloutClient.blocking(entities);
        var request = CalloutRequest.newBuilder()
                .addAllTechnicians(List.of("ann", "bob"))
                .build();
        callouts.start("c1", request);
        callouts.confirm("c1", Empty.getDefaultInstance());

        entities.advance(Duration.ofHours(1));
        assertThat(callouts.run("c1", request).getTechnician()).isEqualTo("ann");
        assertThat(texted).containsExactly("ann");
    }
}
