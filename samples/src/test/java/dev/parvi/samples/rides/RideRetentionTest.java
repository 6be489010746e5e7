package dev.parvi.samples.rides;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.Rejection;
import dev.parvi.testkit.ConsumerScenario;
import dev.parvi.testkit.EntityScenario;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class RideRetentionTest {
    private static final Position NEARBY =
            Trips.HELSINKI.toBuilder().setLatitude(60.171).setSequence(2).build();

    @Test
    void a_car_keeps_its_positions_for_a_day_and_expires_after_three_months() {
        var car = EntityScenario.of(new Car()).when("Locate", Trips.move(Trips.HELSINKI));
        car.after(Duration.ofHours(4)).when("Locate", Trips.move(NEARBY));

        car.after(Duration.ofHours(23))
                .thenStored(CarEntity.located(Trips.HELSINKI, true), CarEntity.located(NEARBY, false));
        car.after(Duration.ofHours(1))
                .thenStored()
                .thenState(CarState.newBuilder().setPosition(NEARBY).build());
        car.after(Duration.ofDays(89)).thenExpired();
    }

    @Test
    void a_driver_moves_only_when_the_car_enters_another_cell() {
        var steps = ConsumerScenario.of(new CarSteps(), "ann");

        steps.when(CarEntity.located(NEARBY, false)).thenSent();
        steps.when(CarEntity.located(NEARBY, true))
                .thenSent(client -> DriverClient.of(client).move("ann", Trips.move(NEARBY)));
        steps.whenStartedFrom(CarState.newBuilder().setPosition(NEARBY).build())
                .thenSent(client -> DriverClient.of(client).move("ann", Trips.move(NEARBY)));
    }

    @Test
    void a_ride_that_has_ended_forgets_its_rider_and_keeps_its_fare() {
        var anonymize = AnonymizeRequest.getDefaultInstance();
        var ride = EntityScenario.of(new Ride()).when("Request", Trips.trip("eve"));
        ride.when("Anonymize", anonymize).thenRejected(Rejection.Code.FAILED_PRECONDITION);
        ride.when(
                "Close",
                RideResult.newBuilder()
                        .setStatus(RideStatus.RIDE_STATUS_UNSERVED)
                        .build());

        ride.when("Anonymize", anonymize).thenStored(RideEntity.anonymized());

        assertThat(ride.state().getTrip())
                .isEqualTo(Trip.newBuilder().setFareCents(Trips.FARE).build());
    }
}
