package dev.parvi.samples.carts;

import com.google.protobuf.Empty;
import dev.parvi.entity.EventContext;
import java.time.Duration;

/** Takes over the timer of the old cart, and the projection that placed orders. It starts with {@code --reset first}. */
public class CartSteps extends CartConsumer {
    private final Duration idle;
    private final OrderService orders;

    /** The other system. It recognizes a repetition by its key. */
    public interface OrderService {
        void place(String key, String cart);
    }

    /** Only logs the orders. */
    public CartSteps() {
        this(
                OldCart.IDLE,
                (key, cart) -> System.getLogger("orders").log(System.Logger.Level.INFO, "ordered {0}", cart));
    }

    public CartSteps(Duration idle, OrderService orders) {
        this.idle = idle;
        this.orders = orders;
    }

    @Override
    protected void added(Added event, EventContext context) {
        CartClient.of(context.at(context.time().plus(idle), "expiry")).expire(context.id(), Empty.getDefaultInstance());
    }

    @Override
    protected void checkedOut(CheckedOut event, EventContext context) {
        context.cancel("expiry");
        if (!context.isImported()) orders.place(context.key(), context.id());
    }

    @Override
    protected void abandoned(Abandoned event, EventContext context) {
        context.cancel("expiry");
    }
}
