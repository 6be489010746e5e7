package dev.parvi.samples.rides;

import dev.parvi.entity.EventContext;

/** Moves a driver when the car enters another cell, which is all that the search for drivers needs. */
public final class CarSteps extends CarConsumer {
    @Override
    protected void located(Located event, EventContext context) {
        if (event.getEnteredCell()) move(event.getPosition(), context);
    }

    @Override
    protected void startedFromState(EventContext context) {
        move(context.state(CarState.class).getPosition(), context);
    }

    private static void move(Position position, EventContext context) {
        DriverClient.of(context)
                .move(
                        context.id(),
                        MoveRequest.newBuilder().setPosition(position).build());
    }
}
