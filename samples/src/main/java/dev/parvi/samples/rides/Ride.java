package dev.parvi.samples.rides;

import static dev.parvi.entity.Rejection.Code.ALREADY_EXISTS;
import static dev.parvi.entity.Rejection.Code.FAILED_PRECONDITION;
import static dev.parvi.entity.Rejection.Code.INVALID_ARGUMENT;
import static dev.parvi.entity.Rejection.Code.NOT_FOUND;
import static dev.parvi.entity.Rejection.Code.PERMISSION_DENIED;
import static dev.parvi.samples.rides.RideStatus.RIDE_STATUS_CHARGING;
import static dev.parvi.samples.rides.RideStatus.RIDE_STATUS_SEARCHING;
import static dev.parvi.samples.rides.RideStatus.RIDE_STATUS_UNDER_WAY;

import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.ReadEffect;

/** The progress of a ride. {@link RideSteps} and {@link DriverSteps} move it on. */
public final class Ride extends RideEntity {
    static final long FARE_CENTS_MAX = 1_000_000;

    @Override
    protected Effect<RideView> request(RideState state, Trip trip, CommandContext context) {
        if (state.hasTrip()) return reject(ALREADY_EXISTS, "the ride is requested already");
        if (trip.getRider().isEmpty()) return reject(INVALID_ARGUMENT, "rider", "the rider is missing");
        var pickup = trip.getPickup();
        if (!trip.hasPickup() || !(Math.abs(pickup.getLatitude()) <= 90 && Math.abs(pickup.getLongitude()) <= 180))
            return reject(INVALID_ARGUMENT, "pickup", "the pickup must be a position on the earth");
        if (trip.getFareCents() < 1 || trip.getFareCents() > FARE_CENTS_MAX)
            return reject(INVALID_ARGUMENT, "fare_cents", "the fare must be 1 to " + FARE_CENTS_MAX + " cents");
        return persist(requested(trip)).thenReply(Ride::view);
    }

    @Override
    protected Effect<RideView> pass(RideState state, DriverRequest command, CommandContext context) {
        return from(RIDE_STATUS_SEARCHING, state, passed(command.getDriver()));
    }

    @Override
    protected Effect<RideView> assign(RideState state, DriverRequest command, CommandContext context) {
        return from(RIDE_STATUS_SEARCHING, state, assigned(command.getDriver()));
    }

    @Override
    protected Effect<RideView> arrive(RideState state, DriverRequest command, CommandContext context) {
        if (!command.getDriver().equals(state.getDriver()))
            return reject(FAILED_PRECONDITION, "driver", "the ride has another driver");
        return from(RIDE_STATUS_UNDER_WAY, state, arrived());
    }

    @Override
    protected Effect<RideView> close(RideState state, RideResult result, CommandContext context) {
        return switch (result.getStatus()) {
            case RIDE_STATUS_PAID, RIDE_STATUS_UNPAID -> from(RIDE_STATUS_CHARGING, state, closed(result));
            case RIDE_STATUS_UNSERVED -> from(RIDE_STATUS_SEARCHING, state, closed(result));
            default -> reject(INVALID_ARGUMENT, "status", "a ride ends as paid, unpaid or unserved");
        };
    }

    @Override
    protected Effect<RideView> anonymize(RideState state, AnonymizeRequest command, CommandContext context) {
        var caller = context.principal();
        if (!caller.isEmpty()
                && !caller.equals(state.getTrip().getRider())
                && !context.roles().contains("dispatcher"))
            return reject(PERMISSION_DENIED, "only the rider or a dispatcher may erase a ride");
        return switch (state.getStatus()) {
            case RIDE_STATUS_PAID, RIDE_STATUS_UNPAID, RIDE_STATUS_UNSERVED ->
                persist(anonymized()).thenForget().thenReply(Ride::view);
            default -> reject(FAILED_PRECONDITION, "the ride has not ended");
        };
    }

    private Effect<RideView> from(RideStatus required, RideState state, RideEvent event) {
        if (state.getStatus() != required) return reject(FAILED_PRECONDITION, "the ride is " + state.getStatus());
        return persist(event).thenReply(Ride::view);
    }

    @Override
    protected ReadEffect<RideView> get(RideState state, GetRequest query, CommandContext context) {
        return state.hasTrip() ? reply(view(state)) : reject(NOT_FOUND, "there is no such ride");
    }

    @Override
    protected RideState requested(RideState state, Requested event) {
        return state.toBuilder()
                .setTrip(event.getTrip())
                .setStatus(RIDE_STATUS_SEARCHING)
                .build();
    }

    @Override
    protected RideState passed(RideState state, Passed event) {
        return state.toBuilder().addPassed(event.getDriver()).build();
    }

    @Override
    protected RideState assigned(RideState state, Assigned event) {
        return state.toBuilder()
                .setDriver(event.getDriver())
                .setStatus(RIDE_STATUS_UNDER_WAY)
                .build();
    }

    @Override
    protected RideState arrived(RideState state, Arrived event) {
        return state.toBuilder().setStatus(RIDE_STATUS_CHARGING).build();
    }

    @Override
    protected RideState closed(RideState state, Closed event) {
        var result = event.getResult();
        return state.toBuilder()
                .setStatus(result.getStatus())
                .setDetail(result.getDetail())
                .build();
    }

    @Override
    protected RideState anonymized(RideState state, Anonymized event) {
        return state.toBuilder()
                .setTrip(state.getTrip().toBuilder().clearRider().clearPickup())
                .clearDetail()
                .build();
    }

    private static RideView view(RideState state) {
        return RideView.newBuilder()
                .setStatus(state.getStatus())
                .setDriver(state.getDriver())
                .setDetail(state.getDetail())
                .build();
    }
}
