package dev.parvi.sharding;

import dev.parvi.entity.EntityCommand;
import java.util.List;

/** The commands and replies that one node has for another at one moment. */
record CallBatch(List<Item> items) {
    /**
     * @param number chosen by the sender of a command, and repeated in its reply
     * @param message an {@link EntityCommand}, an {@link UnreadableCommand} or an {@link EntityReply}
     * @param isElsewhere whether the sender of a reply does not run the entity
     */
    record Item(long number, Object message, boolean isElsewhere) {
        /** Covers the numbers and the names of the type and the method. */
        private static final int FIXED_BYTES = 512;

        private static final int CHAR_BYTES_MAX = 3;
        private static final int FIELD_BYTES = 5;

        Item(long number, Object message) {
            this(number, message, false);
        }

        /** Returns an upper estimate of the binary form. */
        int bytes() {
            if (message instanceof EntityCommand command)
                return FIXED_BYTES
                        + command.request().getSerializedSize()
                        + bytes(command.id())
                        + bytes(command.idempotencyKey())
                        + bytes(command.principal())
                        + bytes(command.trace())
                        + bytes(command.origin().name())
                        + bytes(command.causeKey())
                        + command.step().size()
                        + command.roles().stream()
                                .mapToInt(role -> FIELD_BYTES + bytes(role))
                                .sum();
            var reply = (EntityReply) message;
            int outcome = reply.outcome()
                    .fold(
                            completed -> completed.reply().getSerializedSize(),
                            rejection -> bytes(rejection.message()) + bytes(rejection.field()),
                            notServing -> bytes(notServing.reason()),
                            unknown -> bytes(unknown.reason()));
            return FIXED_BYTES + bytes(reply.id()) + outcome;
        }

        private static int bytes(String text) {
            return CHAR_BYTES_MAX * text.length();
        }
    }
}
