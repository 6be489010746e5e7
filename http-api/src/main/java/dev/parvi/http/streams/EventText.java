package dev.parvi.http.streams;

import com.google.protobuf.Message;
import dev.parvi.http.streams.EntityHistory.PastEvent;
import dev.parvi.protobuf.Expiry;
import dev.parvi.protobuf.IdleEntity;
import dev.parvi.protobuf.Tombstone;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import org.apache.pekko.util.ByteString;

/** Formats events as JSON and as {@code text/event-stream}. */
final class EventText {
    private static final String RETRY = "retry: ";
    private static final ByteString HEARTBEAT = ByteString.fromString(":\n\n");

    private final Function<Message, byte[]> json;
    private final Function<String, byte[]> quoted;

    /**
     * @param json writes the public part of an event as a JSON value on one line; further members may follow it
     * @param quoted writes a string as JSON, including the quotes
     */
    EventText(Function<Message, byte[]> json, Function<String, byte[]> quoted) {
        this.json = json;
        this.quoted = quoted;
    }

    /** Returns a comment, which clients ignore. */
    static ByteString heartbeat() {
        return HEARTBEAT;
    }

    static boolean hasData(ByteString frame) {
        return !frame.equals(HEARTBEAT)
                && !frame.take(RETRY.length()).utf8String().equals(RETRY);
    }

    /** Returns a frame that sets the reconnection time of the client. */
    static ByteString retry(long millis) {
        return ByteString.fromString(RETRY + millis + "\n\n");
    }

    /** Also gives the client the cursor with which it reconnects before its first event. */
    static ByteString retry(long millis, String cursor) {
        return cursor.isEmpty() ? retry(millis) : ByteString.fromString(RETRY + millis + "\nid: " + cursor + "\n\n");
    }

    /**
     * Returns a snapshot of an entity. Its id is the revision, so that a reconnecting client continues after it. {@code reply} is JSON on
     * one line.
     */
    static ByteString snapshot(long revision, byte[] reply) {
        var frame = new Json();
        frame.ascii("event: snapshot\nid: " + revision + "\ndata: {\"revision\":\"" + revision + "\",\"snapshot\":");
        frame.bytes(reply);
        frame.ascii("}\n\n");
        return frame.toByteString();
    }

    /** Returns one event of an entity's stream; its id is the revision. */
    ByteString frame(PastEvent event) {
        var frame = new Json();
        frame.ascii("id: " + event.revision() + "\ndata: ");
        write(event, false, frame);
        frame.ascii("\n\n");
        return frame.toByteString();
    }

    /** Returns events of a feed. The last one has a cursor as its id, so that a reconnecting client continues after all of them. */
    ByteString frames(List<PastEvent> events, String cursor) {
        var frames = new Json();
        for (var n = 0; n < events.size(); n++) {
            if (n == events.size() - 1) frames.utf8("id: " + cursor + "\n");
            frames.ascii("data: ");
            write(events.get(n), true, frames);
            frames.ascii("\n\n");
        }
        return frames.toByteString();
    }

    /** Returns a page with the events and the cursor of the next page. */
    byte[] page(List<PastEvent> events, String next, boolean isFeed, boolean isGap) {
        var page = new Json();
        page.ascii("{\"events\":[");
        for (var n = 0; n < events.size(); n++) {
            if (n > 0) page.ascii(",");
            write(events.get(n), isFeed, page);
        }
        page.ascii("],\"next\":");
        page.bytes(quoted.apply(next));
        page.ascii(isGap ? ",\"more\":true}" : "}");
        return page.toByteArray();
    }

    private void write(PastEvent event, boolean withId, Json into) {
        into.ascii("{");
        if (withId) {
            into.ascii("\"id\":");
            into.bytes(quoted.apply(event.id()));
            into.ascii(",");
        }
        into.ascii("\"revision\":\"" + event.revision() + "\",\"time\":\"" + event.time() + "\"");
        if (event.followsRemoved()) into.ascii(",\"earlierRemoved\":true");
        var shown = event.event();
        if (shown instanceof Tombstone) {
            cause(event, into);
            into.ascii(",\"deleted\":true}");
        } else if (shown instanceof Expiry) {
            cause(event, into);
            into.ascii(",\"expired\":true}");
        } else if (shown == null || shown instanceof IdleEntity || !PublicView.shows(shown)) {
            into.ascii(",\"hidden\":true}");
        } else {
            cause(event, into);
            into.ascii(",\"event\":");
            into.bytes(json.apply(shown));
            into.ascii("}");
        }
    }

    private void cause(PastEvent event, Json into) {
        into.ascii(",\"method\":");
        into.bytes(quoted.apply(event.method()));
        if (event.traceparent().isEmpty()) return;
        into.ascii(",\"traceparent\":");
        into.bytes(quoted.apply(event.traceparent()));
    }

    /** A buffer for JSON text. */
    private static final class Json {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream(256);

        void ascii(String text) {
            bytes(text.getBytes(StandardCharsets.US_ASCII));
        }

        void utf8(String text) {
            bytes(text.getBytes(StandardCharsets.UTF_8));
        }

        void bytes(byte[] bytes) {
            out.writeBytes(bytes);
        }

        byte[] toByteArray() {
            return out.toByteArray();
        }

        ByteString toByteString() {
            return ByteString.fromArrayUnsafe(toByteArray());
        }
    }
}
