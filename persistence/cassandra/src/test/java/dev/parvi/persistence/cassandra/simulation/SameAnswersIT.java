package dev.parvi.persistence.cassandra.simulation;

import static dev.parvi.persistence.StoreClient.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.lists.ListRange;
import dev.parvi.core.timers.Schedule;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.FeedConformance;
import dev.parvi.persistence.FeedReader;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import dev.parvi.persistence.StoreClient;
import dev.parvi.persistence.cassandra.OneNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the simulated ring against a real server: without faults, a seeded sequence of operations gives the same answers on both. */
final class SameAnswersIT {
    private static final int OPERATIONS = 300;
    private static final String OWNER = ".consumer/c/0-3";

    @ParameterizedTest
    @ValueSource(ints = {3, 1_000})
    void two_processes_get_the_same_answers_on_both(int partitionEvents) {
        var url = OneNode.freshUrl();
        var simulated = answers(new BlockingRing(partitionEvents)::open, partitionEvents);

        var real = answers(
                () -> OneNode.openFast(url, "cassandra.bucket-events-max = " + partitionEvents), partitionEvents);
        for (var n = 0; n < real.size(); n++)
            assertThat(simulated.get(n)).as("answer " + n).isEqualTo(real.get(n));
    }

    private static List<Object> answers(Supplier<EventStore> opener, long seed) {
        var random = new SplittableRandom(seed);
        var answers = new ArrayList<Object>();
        try (var one = opener.get();
                var other = opener.get()) {
            var reader = FeedReader.from(one, get(one.feedEnd()), 7);
            for (var n = 1; n <= OPERATIONS; n++)
                answers.add(
                        n % 5 == 0
                                ? useTimers(one, random, n)
                                : useLog(random.nextInt(4) == 0 ? other : one, random, n));
            get(one.awaitFeed());
            reader.readToEnd(FeedConformance.FEED_TIMEOUT);
            answers.add(reader.delivered());
        }
        return answers;
    }

    private static Object useLog(EventStore store, RandomGenerator random, int number) {
        var client = new StoreClient(store);
        var entity = "a/" + random.nextInt(5);
        var head = client.head(entity);
        var revision = random.nextLong(head + 1);
        var key = "k" + random.nextInt(4);
        return switch (random.nextInt(12)) {
            case 0 -> client.replay(entity, revision, head, 1 + random.nextInt(9));
            case 1 -> client.find(entity, key);
            case 2 -> get(store.entities("", "", 1 + random.nextInt(9)));
            case 3 -> {
                get(store.deleteTo(entity, revision));
                yield client.replay(entity);
            }
            case 4 -> {
                get(store.save(StoreClient.snapshotOf(entity, head, "", "state " + head), 2));
                yield client.load(entity, SnapshotRange.upTo(revision + 2));
            }
            case 5 ->
                get(store.lists()
                        .orElseThrow()
                        .read(
                                1,
                                List.of(new ListRange(ByteString.EMPTY, bytes(key), bytes("z"))),
                                random.nextBoolean(),
                                "",
                                100));
            case 6 -> client.append(entity, head + 1, "ahead", "event");
            default ->
                get(store.append(new Append(
                        entity,
                        head,
                        "w" + number,
                        Collections.nCopies(
                                1 + random.nextInt(3),
                                new EventStore.Record(
                                        bytes("e" + number), key, Set.of(new ListEntry(1, bytes(key))))))));
        };
    }

    private static Object useTimers(EventStore store, RandomGenerator random, int revision) {
        var timer = new Schedule.Timer(
                "a/" + random.nextInt(3),
                "t" + random.nextInt(3),
                revision,
                1 + random.nextInt(1_000),
                bytes("c" + revision));
        var change = random.nextInt(4) > 0
                ? Schedule.Change.set(timer)
                : Schedule.Change.cancel(
                        timer.entity(), random.nextBoolean() ? Schedule.Change.ALL : timer.name(), revision);
        get(store.timers()
                .change(StoreClient.appendOf(OWNER, get(store.head(OWNER)), "w", "position"), List.of(change)));
        var due = get(store.timers().due(OWNER, 1_000, 1 + random.nextInt(4)));
        if (random.nextInt(5) == 0) get(store.timers().remove(OWNER, due));
        return List.of(due, get(store.timers().of(OWNER, timer.entity())));
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
