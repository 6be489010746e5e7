package dev.parvi.testkit.errands;

import com.google.protobuf.Empty;
import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.ReadEffect;
import dev.parvi.entity.Rejection;

/** Holds an amount. */
public final class Jar extends JarEntity {
    public static Note note(String text, long amount) {
        return Note.newBuilder().setText(text).setAmount(amount).build();
    }

    @Override
    protected Effect<Note> add(Note state, Note command, CommandContext context) {
        if (context.entityId().equals("lid") || state.getAmount() + command.getAmount() < 0)
            return reject(Rejection.Code.OUT_OF_RANGE, "amount", context.entityId() + " does not take that");
        return persist(added(command)).thenReply(after -> after);
    }

    @Override
    protected ReadEffect<Note> get(Note state, Empty query, CommandContext context) {
        return reply(state);
    }

    @Override
    protected Note added(Note state, Note event) {
        return note(event.getText(), state.getAmount() + event.getAmount());
    }
}
