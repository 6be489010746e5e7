package dev.parvi.core.delivery;

import com.google.protobuf.Message;
import dev.parvi.entity.EntityClient;
import dev.parvi.protobuf.StepResult;

/** Does what a consumer asks of its {@link DeliveryContext}. The methods of this interface block the thread of the consumer. */
public interface DeliveryClient extends EntityClient {
    /** Returns a result that the step {@linkplain DurableStep#canRead can read}. Throws if the delivery must end without such a result. */
    StepResult resultOf(DurableStep<?> step);

    /** Returns the state of the entity just after the event. */
    Message state();

    /** Returns the answer of {@link dev.parvi.entity.EventContext#isAfter} for a name in its stored form. */
    default boolean isAfter(String marker) {
        return true;
    }

    /** Returns whether the event before this one is no longer stored. */
    default boolean followsRemovedEvents() {
        return false;
    }
}
