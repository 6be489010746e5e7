package com.example.shop;

import static dev.parvi.entity.Rejection.Code.ALREADY_EXISTS;
import static dev.parvi.entity.Rejection.Code.FAILED_PRECONDITION;
import static dev.parvi.entity.Rejection.Code.INVALID_ARGUMENT;
import static dev.parvi.entity.Rejection.Code.NOT_FOUND;

import com.google.protobuf.Empty;
import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.ReadEffect;
import org.springframework.stereotype.Component;

/** The seats of one concert. Commands return events; event methods return the next state. */
@Component
public final class Concert extends ConcertEntity {
    private static final long CENTS_MAX = 10_000_000;

    @Override
    protected Effect<ConcertState> announce(ConcertState state, Announced concert, CommandContext context) {
        if (context.revision() > 0) return reject(ALREADY_EXISTS, "the concert is announced");
        if (concert.getSeats() <= 0) return reject(INVALID_ARGUMENT, "seats", "seats must be positive");
        if (concert.getCentsPerSeat() <= 0 || concert.getCentsPerSeat() > CENTS_MAX)
            return reject(INVALID_ARGUMENT, "centsPerSeat", "a seat costs 1 to " + CENTS_MAX + " cents");
        return persist(announced(concert)).thenReply(next -> next);
    }

    @Override
    protected Effect<Price> reserve(ConcertState state, Seats seats, CommandContext context) {
        if (seats.getCount() <= 0) return reject(INVALID_ARGUMENT, "seats", "seats must be positive");
        if (context.revision() == 0) return reject(NOT_FOUND, "there is no such concert");
        if (state.getCalledOff()) return reject(FAILED_PRECONDITION, "the concert is called off");
        if (seats.getCount() > state.getFreeSeats()) return reject(FAILED_PRECONDITION, "not enough seats are free");
        var price = Price.newBuilder().setCents(seats.getCount() * state.getCentsPerSeat());
        return persist(reserved(seats.getCount())).thenReply(next -> price.build());
    }

    @Override
    protected Effect<ConcertState> release(ConcertState state, Seats seats, CommandContext context) {
        return persist(released(seats.getCount())).thenReply(next -> next);
    }

    @Override
    protected Effect<ConcertState> callOff(ConcertState state, Empty command, CommandContext context) {
        if (context.revision() == 0) return reject(NOT_FOUND, "there is no such concert");
        return state.getCalledOff() ? reply(state) : persist(calledOff()).thenReply(next -> next);
    }

    @Override
    protected ReadEffect<ConcertState> get(ConcertState state, Empty query, CommandContext context) {
        return context.revision() == 0 ? reject(NOT_FOUND, "there is no such concert") : reply(state);
    }

    @Override
    protected ConcertState announced(ConcertState state, Announced event) {
        return state.toBuilder()
                .setFreeSeats(event.getSeats())
                .setCentsPerSeat(event.getCentsPerSeat())
                .build();
    }

    @Override
    protected ConcertState reserved(ConcertState state, Reserved event) {
        return state.toBuilder()
                .setFreeSeats(state.getFreeSeats() - event.getSeats())
                .build();
    }

    @Override
    protected ConcertState released(ConcertState state, Released event) {
        return state.toBuilder()
                .setFreeSeats(state.getFreeSeats() + event.getSeats())
                .build();
    }

    @Override
    protected ConcertState calledOff(ConcertState state, CalledOff event) {
        return state.toBuilder().setCalledOff(true).build();
    }
}
