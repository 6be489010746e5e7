package dev.parvi.samples.recipes;

import dev.parvi.entity.EventContext;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Starts a callout for each door that was left open. */
@NullMarked
public final class DoorCallouts extends DoorConsumer {
    @Override
    protected void leftOpen(LeftOpen event, EventContext context) {
        var id = context.id() + "-" + event.getCloseBy().getSeconds();
        var request = CalloutRequest.newBuilder()
                .addAllTechnicians(List.of("ann", "bob"))
                .setText("The door " + context.id() + " is open");
        context.await(CalloutClient.of(context).start(id, request.build()));
    }
}
