package dev.parvi.samples.rides;

import static dev.parvi.samples.rides.RideStatus.RIDE_STATUS_PAID;
import static dev.parvi.samples.rides.RideStatus.RIDE_STATUS_UNPAID;
import static dev.parvi.samples.rides.RideStatus.RIDE_STATUS_UNSERVED;

import dev.parvi.entity.EventContext;
import dev.parvi.entity.Retry;
import dev.parvi.entity.Settings;
import dev.parvi.entity.StepFailed;
import java.time.Duration;

/** Offers a ride to one free driver nearby after the other, and charges the rider at its end. */
public final class RideSteps extends RideConsumer {
    private static final int OFFERS_MAX = 5;
    private static final int CANDIDATES_MAX = 20;
    private static final Retry FOUR_TIMES = Retry.times(4).within(Duration.ofSeconds(5));

    private final Payments payments;

    public RideSteps(Settings settings) {
        this(HttpPayments.of(settings));
    }

    RideSteps(Payments payments) {
        this.payments = payments;
    }

    @Override
    protected void requested(Requested event, EventContext context) {
        search(context);
    }

    @Override
    protected void passed(Passed event, EventContext context) {
        search(context);
    }

    private static void search(EventContext context) {
        var ride = context.state(RideState.class);
        if (ride.getPassedCount() >= OFFERS_MAX || !offer(ride, context))
            close(RIDE_STATUS_UNSERVED, "no driver nearby has taken the ride", context);
    }

    /** A driver that another ride has just taken rejects the offer. */
    private static boolean offer(RideState ride, EventContext context) {
        var drivers = DriverClient.of(context);
        var nearby = drivers.list().where("cell", Cells.around(ride.getTrip().getPickup()));
        var offer = OfferRequest.newBuilder()
                .setRideId(context.id())
                .setDispatched(true)
                .build();
        return nearby.where("free", true).limit(CANDIDATES_MAX).ids().join().stream()
                .filter(driver -> !ride.getPassedList().contains(driver))
                .anyMatch(driver -> drivers.offer(driver, offer)
                        .handle((status, busy) -> busy == null)
                        .join());
    }

    @Override
    protected void arrived(Arrived event, EventContext context) {
        var trip = context.state(RideState.class).getTrip();
        try {
            var charge = context.once("charge", String.class, FOUR_TIMES, () -> payments.charge(context.key(), trip));
            close(RIDE_STATUS_PAID, charge, context);
        } catch (StepFailed failed) {
            close(RIDE_STATUS_UNPAID, failed.getMessage(), context);
        }
    }

    @Override
    protected void closed(Closed event, EventContext context) {
        if (event.getResult().getStatus() != RIDE_STATUS_PAID) return;
        var ride = context.state(RideState.class);
        var fare = EarnRequest.newBuilder().setCents(ride.getTrip().getFareCents());
        DriverClient.of(context).earn(ride.getDriver(), fare.build());
    }

    /** Only a closed ride is erased, and nothing follows from it any more. */
    @Override
    protected void startedFromState(EventContext context) {}

    private static void close(RideStatus status, String detail, EventContext context) {
        var result = RideResult.newBuilder().setStatus(status).setDetail(detail);
        RideClient.of(context).close(context.id(), result.build());
    }
}
