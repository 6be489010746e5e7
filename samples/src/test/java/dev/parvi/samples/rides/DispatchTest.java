package dev.parvi.samples.rides;

import static dev.parvi.samples.rides.Trips.FARE;
import static dev.parvi.samples.rides.Trips.HELSINKI;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.Settings;
import dev.parvi.entity.StepFailed;
import dev.parvi.samples.bank.Account;
import dev.parvi.samples.bank.AccountClient;
import dev.parvi.testkit.InMemoryEntities;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class DispatchTest {
    /** Noon in Helsinki, on the day before its clocks skip from 03:00 to 04:00. */
    private static final Instant START = Instant.parse("2027-03-27T10:00:00Z");

    private static final GetRequest GET = GetRequest.getDefaultInstance();

    private final List<String> attempts = new ArrayList<>();
    private final InMemoryEntities entities = InMemoryEntities.of(
                    Clock.fixed(START, ZoneOffset.UTC), new Driver(), new Ride(), new Account())
            .with(new RideSteps(this::charge), new DriverSteps(Settings.of(Map.of())));
    private final DriverClient drivers = DriverClient.of(entities);
    private final RideClient rides = RideClient.of(entities);

    @BeforeEach
    void driversAreOnline() {
        drivers.move("ann", Trips.move(HELSINKI));
        drivers.move("bob", Trips.move(Trips.position(60.19, 24.99)));
        drivers.move("far", Trips.move(Trips.position(61.5, 23.8)));
    }

    @Test
    void an_offer_that_expires_goes_to_the_next_driver_nearby_until_none_is_left() {
        rides.request("r1", Trips.trip("eve"));
        assertThat(offers()).containsExactly("r1", "", "");

        entities.advance(Driver.OFFER);
        assertThat(offers()).containsExactly("", "r1", "");

        entities.advance(Driver.OFFER);
        assertThat(rides.get("r1", GET).join().getStatus()).isEqualTo(RideStatus.RIDE_STATUS_UNSERVED);
    }

    @Test
    void a_driver_gets_one_offer_at_a_time() {
        rides.request("r1", Trips.trip("eve"));
        rides.request("r2", Trips.trip("tom"));

        assertThat(offers()).containsExactly("r1", "r2", "");
    }

    @Test
    void a_ride_is_unpaid_after_four_attempts_or_one_refusal() {
        assertThat(ride("r1", "unlucky").getStatus()).isEqualTo(RideStatus.RIDE_STATUS_UNPAID);
        assertThat(attempts).hasSize(4).containsOnly("ride-steps/3/ride/r1");

        assertThat(ride("r2", "broke").getDetail()).isEqualTo("declined");
        assertThat(attempts).hasSize(5);
        assertThat(drivers.get("ann", GET).join().hasOwedCents()).isFalse();
    }

    @Test
    void drivers_are_paid_each_night_also_when_the_clocks_change() {
        assertThat(ride("r1", "eve").getStatus()).isEqualTo(RideStatus.RIDE_STATUS_PAID);
        ride("r2", "eve");
        assertThat(balanceAfter(Duration.ofHours(15).minusSeconds(1))).isZero();
        assertThat(balanceAfter(Duration.ofSeconds(1))).isEqualTo(2 * FARE);

        // This night has no 03:00, so the settlement was at 04:00. The next one has nothing to pay.
        entities.advance(Duration.ofHours(24));
        ride("r3", "eve");
        assertThat(balanceAfter(Duration.ofHours(23).minusSeconds(1))).isEqualTo(2 * FARE);
        assertThat(balanceAfter(Duration.ofSeconds(1))).isEqualTo(3 * FARE);
    }

    private String charge(String key, Trip trip) throws IOException {
        attempts.add(key);
        if (trip.getRider().equals("unlucky")) throw new IOException("down");
        if (trip.getRider().equals("broke")) throw new StepFailed("declined");
        return "ch_1";
    }

    private RideView ride(String id, String rider) {
        rides.request(id, Trips.trip(rider));
        drivers.accept("ann", Trips.accept(id)).join();
        drivers.finish("ann", Trips.finish(id)).join();
        return rides.get(id, GET).join();
    }

    private List<String> offers() {
        return List.of("ann", "bob", "far").stream()
                .map(driver -> drivers.get(driver, GET).join().getOfferedRideId())
                .toList();
    }

    private long balanceAfter(Duration time) {
        entities.advance(time);
        return AccountClient.of(entities)
                .get("ann", dev.parvi.samples.bank.GetRequest.getDefaultInstance())
                .join()
                .getBalance();
    }
}
