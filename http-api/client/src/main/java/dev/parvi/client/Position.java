package dev.parvi.client;

import com.google.gson.JsonObject;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.net.http.HttpRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The position of a subscriber in a stream. */
interface Position<E> {
    /** Returns the path and the query of the request. */
    String path();

    /** Adds headers to the request. */
    default void addTo(HttpRequest.Builder request) {}

    /**
     * Returns the event of a frame and advances the position. Throws a {@link ParviException} if the event does not follow the position.
     */
    Event<E> read(SseParser.Frame frame);

    /** The position in the events of one entity, whose revisions are consecutive except after a restore. */
    final class InEntity<E extends Message> implements Position<E> {
        /** A restore adds a multiple of this to the revisions of later events. */
        private static final long RESTORE_STEP = 1_000_000_000;

        private final String path;
        private final Reader<E> reader;
        private long revision;

        InEntity(String path, String id, E prototype, long afterRevision) {
            this.path = path;
            this.reader = new Reader<>(id, prototype);
            this.revision = afterRevision;
        }

        @Override
        public String path() {
            return path;
        }

        @Override
        public void addTo(HttpRequest.Builder request) {
            request.setHeader("Last-Event-ID", Long.toString(revision));
        }

        @Override
        public Event<E> read(SseParser.Frame frame) {
            var event = reader.read(frame.data(), "");
            var next = event.revision();
            // If the first events were deleted, a history starts with the first remaining one. After a deletion,
            // earlier events no longer exist. Only in these cases may events be missing.
            var followsRestore =
                    next / RESTORE_STEP > revision / RESTORE_STEP && next % RESTORE_STEP <= revision % RESTORE_STEP + 1;
            var mayHaveGap = revision == 0 || event.isDeleted() || followsRestore;
            if (next <= revision || next > revision + 1 && !mayHaveGap)
                throw NodeJson.foreign("revision " + next + " of " + event.id() + " came after " + revision
                        + (next > revision
                                ? ", so events between them were deleted or lost"
                                : ", which was not expected"));
            revision = next;
            return event;
        }
    }

    /** The position in the events of all entities of a type. */
    final class InFeed<E extends Message> implements Position<E> {
        private final String path;
        private final Reader<E> reader;
        private String cursor;

        InFeed(String path, E prototype, String cursor) {
            this.path = path;
            this.reader = new Reader<>("", prototype);
            this.cursor = cursor;
        }

        @Override
        public String path() {
            return cursor.isEmpty() ? path : path + "?cursor=" + ParviClient.encoded("cursor", cursor);
        }

        @Override
        public Event<E> read(SseParser.Frame frame) {
            var event = reader.read(frame.data(), frame.id());
            if (!frame.id().isEmpty()) cursor = frame.id();
            return event;
        }
    }

    /** Parses the events of a stream. */
    final class Reader<E extends Message> {
        private final String id;
        private final E prototype;
        private final JsonFormat.Parser parser;

        /**
         * @param id the id of the entity; empty if each event contains its own
         */
        Reader(String id, E prototype) {
            this.id = id;
            this.prototype = prototype;
            this.parser = NodeJson.parserOf(prototype);
        }

        Event<E> read(String data, String cursor) {
            var json = NodeJson.object(data);
            var unreadable = new ArrayList<String>(0);
            for (var fault : NodeJson.array(json, "unreadable"))
                unreadable.add(NodeJson.text(fault.getAsJsonObject(), "field") + " "
                        + NodeJson.text(fault.getAsJsonObject(), "reason"));
            var value = value(json.getAsJsonObject("event"), unreadable);
            return new Event<>(
                    id.isEmpty() ? NodeJson.text(json, "id") : id,
                    NodeJson.number(json, "revision"),
                    NodeJson.time(json, "time"),
                    NodeJson.text(json, "method"),
                    NodeJson.text(json, "traceparent"),
                    value,
                    NodeJson.flag(json, "hidden"),
                    NodeJson.flag(json, "deleted"),
                    cursor,
                    unreadable,
                    NodeJson.flag(json, "expired"),
                    NodeJson.flag(json, "earlierRemoved"));
        }

        /** An unreadable event, for example with an {@code Any} of an unknown type, must not end the stream. */
        private E value(@Nullable JsonObject event, List<String> unreadable) {
            if (event != null) {
                try {
                    return NodeJson.message(event, prototype, parser);
                } catch (ParviException unknown) {
                    unreadable.add(unknown.problem().detail());
                }
            }
            return NodeJson.cast(prototype.getDefaultInstanceForType());
        }
    }
}
