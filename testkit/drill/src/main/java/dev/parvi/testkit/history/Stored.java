package dev.parvi.testkit.history;

import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.OwnEvents;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.protobuf.EventRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The stored commands of one entity.
 *
 * @param head the revision of the last event that the entity ever had, 0 if it had none
 * @param tombstone the revision at which the entity was deleted, 0 if it was not. Earlier events may be missing
 * @param commands the commands that have an outcome, in the order of their revisions
 * @param damages a sentence for each record that is corrupt or missing without permission
 * @param kept the first revision that must be stored: that of the tombstone, or of a checkpoint before which events may be removed
 */
public record Stored(long head, long tombstone, List<Command> commands, List<String> damages, long kept) {
    /** Creates the commands of an entity without retention. */
    public Stored(long head, long tombstone, List<Command> commands, List<String> damages) {
        this(head, tombstone, commands, damages, tombstone);
    }

    public Stored {
        commands = Collections.unmodifiableList(commands);
        damages = List.copyOf(damages);
    }

    static Stored of(String entity, Journal journal) {
        var collector = new Collector(entity);
        var head = journal.read(entity, collector);
        return new Stored(head, collector.tombstone, collector.commands, collector.damages(), collector.kept);
    }

    /** Returns the command whose last event has this revision. */
    public Optional<Command> at(long revision) {
        var index = Collections.binarySearch(
                commands, new Command(revision, "", "", 0, 0), Comparator.comparingLong(Command::revision));
        return index < 0 ? Optional.empty() : Optional.of(commands.get(index));
    }

    /** Returns whether the revision may have been removed. */
    public boolean mayBeMissing(long revision) {
        return revision < kept;
    }

    /**
     * One command, as its stored outcome describes it.
     *
     * @param revision the revision of its last event
     * @param key the idempotency key
     * @param method the rpc's name
     * @param outcomeRevision the revision inside the stored outcome
     * @param replyHash the hash of the stored reply
     */
    public record Command(long revision, String key, String method, long outcomeRevision, long replyHash) {}

    /** Collects the commands of one entity. */
    private static final class Collector implements Journal.Reader {
        private final String entity;
        private final List<Command> commands = new ArrayList<>();
        private final TreeMap<Long, String> damages = new TreeMap<>();
        private long tombstone;
        private long kept;
        private long last;

        Collector(String entity) {
            this.entity = entity;
        }

        @Override
        public void onEvent(long revision, EventRecord event) {
            if (CommandPipeline.isTombstone(event)) tombstone = revision;
            var followsGap = event.hasCheckpoint() && revision > last + 1;
            if (tombstone == revision || followsGap || OwnEvents.forgets(event, revision)) kept = revision;
            last = revision;
            if (!event.hasOutcome()) return;
            var outcome = event.getOutcome();
            commands.add(new Command(
                    revision,
                    outcome.getIdempotencyKey(),
                    outcome.getMethod(),
                    new ShownRevision(outcome.getRevision()).place(),
                    ReplyHash.of(outcome.getReply())));
        }

        @Override
        public void onDamage(long revision, String what) {
            damages.put(revision, "the record of " + entity + " at revision " + revision + " " + what);
        }

        List<String> damages() {
            return List.copyOf(damages.tailMap(kept).values());
        }
    }
}
