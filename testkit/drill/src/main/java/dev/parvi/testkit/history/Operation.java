package dev.parvi.testkit.history;

import com.google.protobuf.ByteString;
import dev.parvi.entity.util.ShownRevision;

/**
 * One command or query of one client. It begins when it is first sent and ends once, with an answer or when the client gives up. Only a
 * hash of the reply is kept.
 */
public final class Operation {
    private final History history;
    private final Kind kind;
    private final String client;
    private final String entity;
    private final String method;
    private final String key;
    private final long begunNanos;
    private int unansweredAttempts;
    private boolean isReplayed;
    private long endedNanos;
    private long revision;
    private long replyHash = ReplyHash.UNKNOWN;
    /** Written last and read first, so that a thread that sees the end also sees the other fields. */
    private volatile End end = End.OPEN;

    Operation(History history, Kind kind, String client, String entity, String method, String key, long begunNanos) {
        this.history = history;
        this.kind = kind;
        this.client = client;
        this.entity = entity;
        this.method = method;
        this.key = key;
        this.begunNanos = begunNanos;
    }

    /** Records an attempt without an answer: the server may still carry it out at any later time. The operation stays open. */
    public synchronized void unanswered() {
        unansweredAttempts++;
    }

    /**
     * Records that the client got the acknowledgement of a stored command.
     *
     * @param revision the entity's revision after the command
     * @param reply the reply message in binary form
     * @param isReplayed whether the answer was marked as that of an earlier attempt
     */
    public void acknowledged(long revision, ByteString reply, boolean isReplayed) {
        end(End.ACKNOWLEDGED, revision, ReplyHash.of(reply), isReplayed);
    }

    /** Records an acknowledgement whose reply is not available in binary form. The reply is not compared. */
    public void acknowledged(long revision, boolean isReplayed) {
        end(End.ACKNOWLEDGED, revision, ReplyHash.UNKNOWN, isReplayed);
    }

    /** Records the answer to a query, or to a command that stored nothing, with the revision that it shows. */
    public void answered(long revision) {
        end(End.ANSWERED, revision, ReplyHash.UNKNOWN, false);
    }

    /** Records that the last attempt was rejected or refused. If no other attempt went without an answer, nothing was stored and nothing will be. */
    public void refused() {
        end(End.REFUSED, 0, ReplyHash.UNKNOWN, false);
    }

    /** Records that the client gave up without an answer. For a command, this is a violation. */
    public void undecided() {
        end(End.UNDECIDED, 0, ReplyHash.UNKNOWN, false);
    }

    private synchronized void end(End how, long at, long hash, boolean replayed) {
        if (end != End.OPEN) throw new IllegalStateException(this + " has ended already");
        // The checkers compare places in the journal. They apply to restores that lose nothing.
        revision = new ShownRevision(at).place();
        replyHash = hash;
        isReplayed = replayed;
        endedNanos = history.nowNanos();
        end = how;
    }

    public Kind kind() {
        return kind;
    }

    public String client() {
        return client;
    }

    /** Returns the entity's type and id, joined by a slash, as in the store. */
    public String entity() {
        return entity;
    }

    public String method() {
        return method;
    }

    /** Returns the idempotency key, or an empty string if the client chose none. */
    public String key() {
        return key;
    }

    /** Returns how the operation ended, or {@link End#OPEN}. */
    public End end() {
        return end;
    }

    /** Returns the start, in nanoseconds since the history began. */
    public long begunNanos() {
        return begunNanos;
    }

    /** Returns the end, in nanoseconds since the history began, or {@link Long#MAX_VALUE} if the operation is open. */
    public long endedNanos() {
        return end == End.OPEN ? Long.MAX_VALUE : endedNanos;
    }

    /** Returns the revision in the answer, or 0 if there is none. */
    public long revision() {
        return end == End.OPEN ? 0 : revision;
    }

    /** Returns whether the answer was marked as that of an earlier attempt. */
    public boolean isReplayed() {
        return end == End.ACKNOWLEDGED && isReplayed;
    }

    public synchronized int unansweredAttempts() {
        return unansweredAttempts;
    }

    /** Returns true if nothing was stored and nothing will be: every attempt was answered, and no answer acknowledged a stored command. */
    public boolean storesNothing() {
        return (end == End.REFUSED || end == End.ANSWERED) && unansweredAttempts() == 0;
    }

    long replyHash() {
        return end == End.OPEN ? ReplyHash.UNKNOWN : replyHash;
    }

    @Override
    public String toString() {
        return method + (key.isEmpty() ? "" : " " + key) + " of " + client + " on " + entity + " (" + span() + ")";
    }

    private String span() {
        var begun = HistoryTimes.text(begunNanos);
        return end == End.OPEN ? "begun at " + begun : begun + " to " + HistoryTimes.text(endedNanos);
    }

    /** The kinds of operations. */
    public enum Kind {
        COMMAND,
        QUERY,
        CONFIRMED_QUERY
    }

    /** The outcome as the client knows it. */
    public enum End {
        OPEN,
        ACKNOWLEDGED,
        ANSWERED,
        REFUSED,
        UNDECIDED
    }
}
