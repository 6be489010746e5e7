package dev.parvi.samples.rides;

import static dev.parvi.entity.Rejection.Code.FAILED_PRECONDITION;
import static dev.parvi.entity.Rejection.Code.INVALID_ARGUMENT;

import com.google.protobuf.Timestamp;
import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.ReadEffect;
import dev.parvi.entity.Settings;
import java.time.Duration;
import java.time.Instant;

/**
 * A driver with a car. Positions arrive often and can be out of order. An offer cannot be accepted after its deadline. A dispatched one
 * also blocks other offers until it is declined, so that its ride learns the end of each offer.
 */
public final class Driver extends DriverEntity {
    static final Duration OFFER = Duration.ofSeconds(20);

    private final Duration offerTime;

    public Driver() {
        offerTime = OFFER;
    }

    /** Nodes prefer this constructor. */
    public Driver(Settings settings) {
        offerTime = settings.duration("rides.offer", OFFER);
    }

    @Override
    protected Effect<DriverStatus> move(DriverState state, MoveRequest command, CommandContext context) {
        var position = command.getPosition();
        var fault = Cells.faultOf(position);
        if (fault.isPresent())
            return reject(INVALID_ARGUMENT, fault.get().field(), fault.get().message());
        if (position.getSequence() <= state.getPosition().getSequence()) return reply(status(state, context));
        return persist(moved(position)).thenReply(after -> status(after, context));
    }

    @Override
    protected Effect<DriverStatus> offer(DriverState state, OfferRequest command, CommandContext context) {
        if (command.getRideId().isEmpty()) return reject(INVALID_ARGUMENT, "ride_id", "which ride?");
        if (!state.getCurrentRideId().isEmpty()) return reject(FAILED_PRECONDITION, "the driver is on a ride");
        if (isOffered(state, context.time()) || isAwaited(state))
            return reject(FAILED_PRECONDITION, "another ride is offered");
        var until = context.time().plus(offerTime);
        return persist(offered(command.getRideId(), toTimestamp(until), command.getDispatched()))
                .thenReply(after -> status(after, context));
    }

    @Override
    protected Effect<DriverStatus> accept(DriverState state, AcceptRequest command, CommandContext context) {
        if (!isOffered(state, command.getRideId(), context))
            return reject(FAILED_PRECONDITION, "ride_id", "not on offer");
        return persist(accepted(command.getRideId())).thenReply(after -> status(after, context));
    }

    @Override
    protected Effect<DriverStatus> decline(DriverState state, DeclineRequest command, CommandContext context) {
        var isAwaited = isAwaited(state) && state.getOfferedRideId().equals(command.getRideId());
        if (!isAwaited && !isOffered(state, command.getRideId(), context))
            return reject(FAILED_PRECONDITION, "ride_id", "not on offer");
        return persist(declined(command.getRideId())).thenReply(after -> status(after, context));
    }

    @Override
    protected Effect<DriverStatus> finish(DriverState state, FinishRequest command, CommandContext context) {
        if (command.getRideId().isEmpty() || !command.getRideId().equals(state.getCurrentRideId()))
            return reject(FAILED_PRECONDITION, "ride_id", "this ride is not under way");
        return persist(finished(command.getRideId())).thenReply(after -> status(after, context));
    }

    @Override
    protected Effect<DriverStatus> earn(DriverState state, EarnRequest command, CommandContext context) {
        if (command.getCents() < 1 || command.getCents() > Ride.FARE_CENTS_MAX)
            return reject(INVALID_ARGUMENT, "cents", "cents must be 1 to " + Ride.FARE_CENTS_MAX);
        return persist(earned(command.getCents())).thenReply(after -> status(after, context));
    }

    @Override
    protected Effect<DriverStatus> settle(DriverState state, SettleRequest command, CommandContext context) {
        if (owed(state) == 0) return reply(status(state, context));
        return persist(settled(owed(state))).thenReply(after -> status(after, context));
    }

    @Override
    protected ReadEffect<DriverStatus> get(DriverState state, GetRequest query, CommandContext context) {
        return reply(status(state, context));
    }

    @Override
    protected DriverState moved(DriverState state, Moved event) {
        return listed(state.toBuilder().setPosition(event.getPosition()).setCell(Cells.of(event.getPosition())));
    }

    @Override
    protected DriverState offered(DriverState state, Offered event) {
        return listed(state.toBuilder()
                .setOfferedRideId(event.getRideId())
                .setOfferedUntil(event.getUntil())
                .setDispatched(event.getDispatched()));
    }

    @Override
    protected DriverState accepted(DriverState state, Accepted event) {
        return listed(withoutOffer(state).setCurrentRideId(event.getRideId()));
    }

    @Override
    protected DriverState declined(DriverState state, Declined event) {
        return listed(withoutOffer(state));
    }

    @Override
    protected DriverState finished(DriverState state, Finished event) {
        return listed(state.toBuilder().clearCurrentRideId());
    }

    @Override
    protected DriverState earned(DriverState state, Earned event) {
        return state.toBuilder()
                .setEarnedCents(state.getEarnedCents() + event.getCents())
                .build();
    }

    @Override
    protected DriverState settled(DriverState state, Settled event) {
        return state.toBuilder()
                .setSettledCents(state.getSettledCents() + event.getCents())
                .build();
    }

    /** Other offers expire without an event, so they do not count here. */
    private static DriverState listed(DriverState.Builder state) {
        return state.setFree(state.hasPosition() && state.getCurrentRideId().isEmpty() && !isAwaited(state))
                .build();
    }

    private static boolean isAwaited(DriverStateOrBuilder state) {
        return state.getDispatched() && state.hasOfferedUntil();
    }

    private static long owed(DriverState state) {
        return state.getEarnedCents() - state.getSettledCents();
    }

    private static DriverState.Builder withoutOffer(DriverState state) {
        return state.toBuilder().clearOfferedRideId().clearOfferedUntil();
    }

    private static boolean isOffered(DriverState state, String rideId, CommandContext context) {
        return isOffered(state, context.time()) && state.getOfferedRideId().equals(rideId);
    }

    private static boolean isOffered(DriverState state, Instant now) {
        var until = state.getOfferedUntil();
        return state.hasOfferedUntil()
                && Instant.ofEpochSecond(until.getSeconds(), until.getNanos()).isAfter(now);
    }

    private static DriverStatus status(DriverState state, CommandContext context) {
        var status = DriverStatus.newBuilder().setCurrentRideId(state.getCurrentRideId());
        if (state.hasPosition()) status.setPosition(state.getPosition());
        if (isOffered(state, context.time())) status.setOfferedRideId(state.getOfferedRideId());
        if (state.getEarnedCents() > 0) status.setOwedCents(owed(state));
        return status.build();
    }

    private static Timestamp toTimestamp(Instant time) {
        return Timestamp.newBuilder()
                .setSeconds(time.getEpochSecond())
                .setNanos(time.getNano())
                .build();
    }
}
