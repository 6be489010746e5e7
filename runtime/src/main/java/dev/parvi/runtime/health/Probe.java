package dev.parvi.runtime.health;

import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.ReadEffect;
import dev.parvi.node.v1.CountRequest;
import dev.parvi.node.v1.LookRequest;
import dev.parvi.node.v1.Looked;
import dev.parvi.node.v1.ProbeEntity;
import dev.parvi.node.v1.ProbeEvent;
import dev.parvi.node.v1.ProbeState;
import dev.parvi.node.v1.Seen;

/** The entity for readiness checks and the warm-up. The journal discards the events of its command. */
public final class Probe extends ProbeEntity {
    static final EntityType<ProbeState, ProbeEvent> TYPE = new Probe().type();

    @Override
    protected ReadEffect<Seen> look(ProbeState state, LookRequest request, CommandContext context) {
        return reply(Seen.getDefaultInstance());
    }

    @Override
    protected Effect<ProbeState> count(ProbeState state, CountRequest request, CommandContext context) {
        return persist(ProbeEvent.newBuilder()
                        .setLooked(Looked.newBuilder().setTimes(request.getTimes()))
                        .build())
                .thenReply(after -> after);
    }

    @Override
    protected ProbeState looked(ProbeState state, Looked event) {
        return ProbeState.newBuilder()
                .setCount(state.getCount() + event.getTimes())
                .build();
    }
}
