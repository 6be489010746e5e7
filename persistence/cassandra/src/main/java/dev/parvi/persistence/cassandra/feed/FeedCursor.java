package dev.parvi.persistence.cassandra.feed;

import dev.parvi.persistence.EventStore.LostCursor;
import dev.parvi.persistence.cassandra.feed.EntityFeedReader.Part;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * The position of a reader in the feed.
 *
 * @param walks whether the reader still reads the histories of all entities
 * @param epoch the epoch that the reader is in; during a walk, the first epoch to read after the walk
 * @param place during a walk, the token after which it continues; otherwise, the slice that the reader is in
 * @param entity the current entity; empty before the first entity
 * @param bucket the entity's partition at which to continue
 * @param next the entity's revision at which to continue; {@link Long#MAX_VALUE} if all its events were delivered
 * @param start for a reader that began at the end of the feed, the epoch at which it began; otherwise 0
 */
record FeedCursor(boolean walks, long epoch, long place, String entity, long bucket, long next, long start) {
    private static final int PARTS = 6;

    static FeedCursor walk(long epoch) {
        return new FeedCursor(true, epoch, Long.MIN_VALUE, "", 0, 0, 0);
    }

    static FeedCursor epoch(long epoch, int slice) {
        return new FeedCursor(false, epoch, slice, "", 0, 0, 0);
    }

    static FeedCursor end(long epoch) {
        return new FeedCursor(false, epoch, 0, "", 0, 0, epoch);
    }

    static FeedCursor parse(String text) {
        try {
            var parts = text.split(":", PARTS);
            if (parts.length == PARTS && (parts[0].equals("walk") || parts[0].equals("epoch")))
                return new FeedCursor(
                        parts[0].equals("walk"),
                        Long.parseLong(parts[1]),
                        Long.parseLong(parts[2]),
                        new String(Base64.getUrlDecoder().decode(parts[5]), StandardCharsets.UTF_8),
                        Math.max(0, Long.parseLong(parts[3])),
                        Long.parseLong(parts[4]),
                        Math.max(0, -Long.parseLong(parts[3])));
        } catch (IllegalArgumentException wrong) {
            throw new LostCursor(text, "it is not from a Cassandra feed");
        }
        throw new LostCursor(text, "it is not from a Cassandra feed");
    }

    /** Returns the position of this reader at the beginning of a slice. */
    FeedCursor in(long otherEpoch, int slice) {
        return new FeedCursor(false, otherEpoch, slice, "", 0, 0, start);
    }

    boolean isAt(long otherEpoch, int slice) {
        return equals(in(otherEpoch, slice));
    }

    /** Returns the position after this token. */
    FeedCursor at(long token) {
        return new FeedCursor(walks, epoch, token, "", 0, 0, start);
    }

    /** Returns the position after all events of this entity. */
    FeedCursor behind(String id) {
        return within(id, 0, Long.MAX_VALUE);
    }

    FeedCursor within(String id, long bucketToRead, long revision) {
        return new FeedCursor(walks, epoch, place, id, bucketToRead, revision, start);
    }

    boolean hasDelivered(String id) {
        return next == Long.MAX_VALUE && id.equals(entity);
    }

    /** Returns the lowest id that may have events left. */
    String firstId() {
        return next == Long.MAX_VALUE ? entity + Character.MIN_VALUE : entity;
    }

    /** Returns the part of an entity's history that remains to be read from this position. */
    Part rest(Part part) {
        return part.entity().equals(entity) && next > part.from() ? part.startingAt(bucket, next) : part;
    }

    /**
     * Encodes the cursor in ASCII, because cursors are sent in headers. The text has no field for {@code start}. If {@code start} is set, it is
     * written as a negative number in the field of {@code bucket}. The parsed cursor then lacks the bucket, so its reader continues with the
     * partition that the announcement names.
     */
    @Override
    public String toString() {
        return (walks ? "walk" : "epoch") + ":" + epoch + ":" + place + ":" + (start > 0 ? -start : bucket) + ":" + next
                + ":" + Base64.getUrlEncoder().withoutPadding().encodeToString(entity.getBytes(StandardCharsets.UTF_8));
    }
}
