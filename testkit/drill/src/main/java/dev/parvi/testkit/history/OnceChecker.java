package dev.parvi.testkit.history;

import dev.parvi.testkit.history.Operation.End;
import dev.parvi.testkit.history.Stored.Command;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A key has one effect and one outcome: the journal has it at most once, with an outcome of that revision. All clients that used the key
 * got the same answer. A key that was only ever rejected or refused is not stored.
 */
final class OnceChecker implements Checker {
    @Override
    public String name() {
        return "once";
    }

    @Override
    public void check(Evidence evidence, Consumer<String> onViolation) {
        var sent = new HashMap<String, Sent>();
        for (var operation : evidence.operations())
            if (!operation.key().isEmpty())
                sent.computeIfAbsent(operation.key(), key -> new Sent()).add(operation, onViolation);
        checkStored(evidence, sent, onViolation);
    }

    private static void checkStored(Evidence evidence, Map<String, Sent> sent, Consumer<String> onViolation) {
        var byKey = new HashMap<String, Command>();
        for (var command : evidence.stored().commands()) {
            var place = evidence.entity() + " revision " + command.revision() + " ";
            if (command.outcomeRevision() != command.revision())
                onViolation.accept(place + "carries an outcome of revision " + command.outcomeRevision());
            if (command.key().isEmpty()) continue;
            var earlier = byKey.put(command.key(), command);
            if (earlier != null)
                onViolation.accept(place + "has the key " + command.key() + " of revision " + earlier.revision());
            var operations = sent.get(command.key());
            if (operations != null && operations.storesNothing && operations.any != null)
                onViolation.accept(place + "belongs to " + operations.any + ", which must not be stored");
        }
    }

    /** The operations of one key. */
    private static final class Sent {
        private @Nullable Operation any;
        private @Nullable Operation acknowledged;
        private boolean storesNothing = true;

        void add(Operation operation, Consumer<String> onViolation) {
            any = operation;
            storesNothing &= operation.storesNothing();
            if (operation.end() != End.ACKNOWLEDGED) return;
            if (acknowledged == null) {
                acknowledged = operation;
                return;
            }
            if (acknowledged.revision() != operation.revision())
                onViolation.accept(acknowledged + " was acknowledged at revision " + acknowledged.revision() + ", and "
                        + operation + " at revision " + operation.revision());
            else if (!ReplyHash.agree(acknowledged.replyHash(), operation.replyHash()))
                onViolation.accept(acknowledged + " and " + operation + " got different replies for revision "
                        + acknowledged.revision());
        }
    }
}
