package dev.parvi.runtime.outputs;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import dev.parvi.http.ExternalMessages;
import dev.parvi.http.json.MessageShape;
import dev.parvi.protobuf.schema.PublishedNames;
import java.util.List;
import java.util.Optional;

/** The values and the types of the events of one output. Thread-safe. */
public final class EventFormat {
    private final Descriptor message;
    private final ExternalMessages messages;
    private final ExternalMessages.Format format;
    private volatile Names names;

    public EventFormat(Descriptor message, ExternalMessages messages, ExternalMessages.Format format) {
        this.message = message;
        this.messages = messages;
        this.format = format;
        this.names = Names.of(message, PublishedNames.current(message));
    }

    private record Names(PublishedNames published, MessageShape shape) {
        static Names of(Descriptor message, List<String> recorded) {
            var published = new PublishedNames(message, recorded);
            return new Names(published, MessageShape.renamed(message, published::jsonName));
        }
    }

    /** Replaces the names of this release by those with which the output has begun. */
    public void use(List<String> recorded) {
        names = Names.of(message, recorded);
    }

    /** Returns an empty result if the whole event is private. */
    Optional<byte[]> value(Message event) {
        return messages.event(event, format, names.shape);
    }

    /** Returns the value of a message without fields. */
    byte[] empty() {
        return format == ExternalMessages.Format.JSON ? new byte[] {'{', '}'} : new byte[0];
    }

    String type(Message event) {
        return names.published.type(event.getAllFields().keySet().iterator().next());
    }
}
