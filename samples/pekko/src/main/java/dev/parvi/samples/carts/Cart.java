package dev.parvi.samples.carts;

import com.google.protobuf.Empty;
import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.ReadEffect;
import dev.parvi.entity.Rejection;

/** The cart as an entity of Parvi. */
public final class Cart extends CartEntity {
    @Override
    protected Effect<Contents> add(Contents state, Item item, CommandContext context) {
        if (item.getQuantity() <= 0) return reject(Rejection.Code.INVALID_ARGUMENT, "quantity", "must be positive");
        if (isClosed(state)) return reject(Rejection.Code.FAILED_PRECONDITION, "the cart is closed");
        return persist(added(item.getProduct(), item.getQuantity())).thenReply(next -> next);
    }

    @Override
    protected Effect<Contents> checkOut(Contents state, Empty request, CommandContext context) {
        if (isClosed(state) || state.getQuantitiesCount() == 0)
            return reject(Rejection.Code.FAILED_PRECONDITION, "the cart is closed or empty");
        return persist(checkedOut()).thenReply(next -> next);
    }

    @Override
    protected Effect<Contents> expire(Contents state, Empty request, CommandContext context) {
        return isClosed(state) ? reply(state) : persist(abandoned()).thenReply(next -> next);
    }

    @Override
    protected ReadEffect<Contents> get(Contents state, Empty request, CommandContext context) {
        return reply(state);
    }

    @Override
    protected Contents added(Contents state, Added event) {
        var quantity = state.getQuantitiesOrDefault(event.getProduct(), 0) + event.getQuantity();
        return state.toBuilder().putQuantities(event.getProduct(), quantity).build();
    }

    @Override
    protected Contents checkedOut(Contents state, CheckedOut event) {
        return state.toBuilder().setCheckedOut(true).build();
    }

    @Override
    protected Contents abandoned(Contents state, Abandoned event) {
        return state.toBuilder().setAbandoned(true).build();
    }

    private static boolean isClosed(Contents state) {
        return state.getCheckedOut() || state.getAbandoned();
    }
}
