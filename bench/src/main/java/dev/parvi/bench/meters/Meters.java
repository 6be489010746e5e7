package dev.parvi.bench.meters;

import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;

/** The entities of the benchmark of retention. */
public final class Meters {
    private Meters() {}

    private static Reading sum(Reading state, Added event) {
        return Reading.newBuilder()
                .setAmount(state.getAmount() + event.getAmount())
                .build();
    }

    public static final class Bounded extends BoundedEntity {
        @Override
        protected Effect<Reading> add(Reading state, Reading command, CommandContext context) {
            return persist(added(command.getAmount())).thenReply(after -> after);
        }

        @Override
        protected Reading added(Reading state, Added event) {
            return sum(state, event);
        }
    }

    public static final class Unbounded extends UnboundedEntity {
        @Override
        protected Effect<Reading> add(Reading state, Reading command, CommandContext context) {
            return persist(added(command.getAmount())).thenReply(after -> after);
        }

        @Override
        protected Reading added(Reading state, Added event) {
            return sum(state, event);
        }
    }
}
