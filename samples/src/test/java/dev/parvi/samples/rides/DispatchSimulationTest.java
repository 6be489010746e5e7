package dev.parvi.samples.rides;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.Settings;
import dev.parvi.samples.bank.Account;
import dev.parvi.testkit.SimulatedProvider;
import dev.parvi.testkit.Simulation;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class DispatchSimulationTest {
    private static final String RIDE = "r1";
    private static final String RIDER = "eve.lindqvist";

    @Test
    void a_rider_is_charged_once_and_an_erased_one_is_nowhere() {
        var provider = new SimulatedProvider();
        Payments payments = (key, trip) -> {
            provider.call(key, "the fare");
            return "ch_1";
        };
        Simulation.of(new Driver(), new Ride(), new Account())
                .with(new RideSteps(payments), new DriverSteps(Settings.of(Map.of())))
                .provider(provider)
                .setUp(client -> {
                    DriverClient.of(client)
                            .move("ann", Trips.move(Trips.HELSINKI))
                            .thenRun(() -> RideClient.of(client).request(RIDE, Trips.trip(RIDER)));
                })
                .clients((client, random) -> {
                    var drivers = DriverClient.of(client);
                    drivers.accept("ann", Trips.accept(RIDE)).thenRun(() -> drivers.finish("ann", Trips.finish(RIDE)));
                    RideClient.of(client).anonymize(RIDE, AnonymizeRequest.getDefaultInstance());
                })
                .invariant(world -> {
                    var ride = world.states(Ride.TYPE).getOrDefault(RIDE, RideState.getDefaultInstance());
                    if (ride.getStatus() == RideStatus.RIDE_STATUS_PAID)
                        assertThat(provider.executed()).hasSize(1);
                    assertThat(world.stores(RIDER))
                            .isEqualTo(ride.getTrip().getRider().equals(RIDER));
                })
                .horizon(Duration.ofMinutes(2))
                .run(30);
    }
}
