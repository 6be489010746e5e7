package dev.parvi.bench.twins;

import com.google.protobuf.Empty;
import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.ReadEffect;

/** Stores the data of each command, and returns the latest data. */
public final class Twin extends TwinEntity {
    @Override
    protected Effect<Empty> update(TwinData state, TwinData command, CommandContext context) {
        return persist(updated(command.getData())).done();
    }

    @Override
    protected ReadEffect<TwinData> get(TwinData state, Empty query, CommandContext context) {
        return reply(state);
    }

    @Override
    protected TwinData updated(TwinData state, Updated event) {
        return TwinData.newBuilder().setData(event.getData()).build();
    }
}
