package dev.parvi.testkit.twins;

import com.google.protobuf.Empty;
import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.Times;

class Seat extends SeatEntity {
    @Override
    protected Effect<Empty> reserve(SeatState state, Terms terms, CommandContext context) {
        return persist(held(Times.timestamp(context.time().plusSeconds(terms.getSeconds())), terms))
                .done();
    }

    @Override
    protected Effect<Empty> confirm(SeatState state, Empty command, CommandContext context) {
        if (!state.hasHold()) return reject(Rejection.Code.FAILED_PRECONDITION, "the seat is not held");
        return persist(confirmed()).done();
    }

    @Override
    protected Effect<Empty> alarm(SeatState state, CommandContext context) {
        var hold = state.getHold();
        var terms = hold.getTerms();
        return switch (terms.getFlaw()) {
            case THROWS -> throw new IllegalStateException("a bug");
            case KEEPS_TIME -> persist(reminded(hold)).done();
            case STORES_NOTHING -> reply(Empty.getDefaultInstance());
            case REJECTS -> reject(Rejection.Code.FAILED_PRECONDITION, "a private reason");
            default ->
                persist(
                                terms.getReminders() == 0
                                        ? expired(hold)
                                        : reminded(
                                                hold.getUntil().toBuilder()
                                                        .setSeconds(
                                                                hold.getUntil().getSeconds() + 5)
                                                        .build(),
                                                terms.toBuilder()
                                                        .setReminders(terms.getReminders() - 1)
                                                        .build()))
                        .done();
        };
    }

    @Override
    protected SeatState held(SeatState state, Hold event) {
        return state.toBuilder().setHold(event).build();
    }

    @Override
    protected SeatState confirmed(SeatState state, Empty event) {
        return state.toBuilder().clearHold().build();
    }

    @Override
    protected SeatState reminded(SeatState state, Hold event) {
        return state.toBuilder().setHold(event).build();
    }

    @Override
    protected SeatState expired(SeatState state, Hold event) {
        return SeatState.newBuilder().setExpiries(state.getExpiries() + 1).build();
    }

    static Terms terms(int seconds) {
        return Terms.newBuilder().setSeconds(seconds).build();
    }

    /** A release in which the same events end a hold a thousand seconds earlier. */
    static final class Hasty extends Seat {
        @Override
        protected SeatState held(SeatState state, Hold event) {
            var until = event.getUntil().toBuilder().setSeconds(event.getUntil().getSeconds() - 1_000);
            return state.toBuilder().setHold(event.toBuilder().setUntil(until)).build();
        }
    }
}
