package dev.parvi.samples.bookings;

import dev.parvi.entity.EventContext;

/** Releases the nights of guests who do not pay in time, so that the expiry is published as an event. */
public final class RoomSteps extends RoomConsumer {
    /** Holds that are older than this consumer have expired already. */
    @Override
    public boolean receivesOldEvents() {
        return false;
    }

    @Override
    protected void held(Held event, EventContext context) {
        var id = event.getBooking().getBookingId();
        RoomClient.of(context.at(event.getBooking().getHeldUntil(), id))
                .release(
                        context.id(),
                        ReleaseRequest.newBuilder().setBookingId(id).build());
    }

    @Override
    protected void confirmed(Confirmed event, EventContext context) {
        context.cancel(event.getBookingId());
    }

    @Override
    protected void cancelled(Cancelled event, EventContext context) {
        context.cancel(event.getBookingId());
    }
}
