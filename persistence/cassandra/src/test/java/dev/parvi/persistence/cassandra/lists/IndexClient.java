package dev.parvi.persistence.cassandra.lists;

import static dev.parvi.persistence.StoreClient.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.lists.ListRange;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Record;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Changes and reads an index whose keys are a word and a number, like those of {@code status, ends_at}. */
public record IndexClient(EventStore store) {
    public static final long INDEX = 7;

    public static String key(String word, long number) {
        return String.format(Locale.ROOT, "%s%09d", word, number);
    }

    /** Appends an event after which the entity has only this key. */
    public CompletableFuture<Void> change(String entity, long expectedRevision, String key) {
        var entries = Set.of(new ListEntry(INDEX, ByteString.copyFromUtf8(key)));
        var record = new Record(ByteString.copyFromUtf8("event"), "", entries);
        return store.append(new Append(entity, expectedRevision, "writer", List.of(record)))
                .thenAccept(result -> assertThat(result).isEqualTo(new Appended(expectedRevision + 1)));
    }

    public List<String> page(String word, boolean isDescending, int max) {
        var prefix = ByteString.copyFromUtf8(word);
        var range = new ListRange(prefix, prefix, ByteString.copyFromUtf8(word + "~"));
        return get(store.lists().orElseThrow().read(INDEX, List.of(range), isDescending, "", max)).entities().stream()
                .map(EntityExtent::entity)
                .toList();
    }
}
