package dev.parvi.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.entity.Origin;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.testkit.purses.Purses;
import dev.parvi.testkit.simulation.application.Surroundings;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs entities that remove their events within seconds, and shows that the simulation finds a removal that is too early. */
@Tag("unit")
final class RetentionSimulationTest {
    /** Enough to find each of the broken removals below. */
    private static final int SEEDS = 100;

    @Test
    void the_guarantees_hold_while_events_and_outcomes_are_removed() {
        Purses.simulation().run(SEEDS);
    }

    @Test
    void the_guarantees_hold_without_a_roster() {
        Purses.simulation().breaking(Surroundings::dropRoster).run(SEEDS / 5);
    }

    @Test
    void the_seeds_remove_erase_and_expire_and_meet_expired_keys() {
        var lines = LongStream.rangeClosed(1, 40)
                .boxed()
                .flatMap(seed -> Purses.simulation().repeat(seed).stream())
                .toList();

        for (var part : List.of(
                "erases purse/",
                "erases .outcomes/purse/",
                "erases .removed/purse/",
                "erases .steps/fees/",
                "IdleEntity",
                "Expiry",
                "KEY_EXPIRED",
                "starts from the state"))
            assertThat(lines.stream().anyMatch(line -> line.contains(part)))
                    .as(part)
                    .isTrue();
        assertThat(lines)
                .as("keys with a time leave no digest")
                .noneMatch(line -> line.contains(DataKind.REMOVED_KEYS.prefix() + "purse/a")
                        || line.contains(DataKind.REMOVED_KEYS.prefix() + "purse/b"));
    }

    @Test
    void keys_without_a_time_take_effect_once() {
        Purses.withUntimedKeys().run(SEEDS / 4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"key-", "parvi-webhook-", "welcome"})
    void a_removal_that_leaves_no_digest_is_found(String start) {
        UnaryOperator<DeliveryStore> broken = store -> new ForwardingStore(store) {
            @Override
            public CompletableFuture<List<Entry>> find(String log, String key, long head) {
                return log.startsWith(DataKind.REMOVED_KEYS.prefix())
                        ? super.find(log, key, head)
                                .thenApply(found -> found.stream()
                                        .filter(digest -> !senderOf(digest).equals(start))
                                        .toList())
                        : super.find(log, key, head);
            }
        };

        assertThatThrownBy(() -> Purses.repeatingKeys()
                        .breaking(parts -> parts.decorateStores(broken, broken))
                        .run(SEEDS))
                .isInstanceOf(AssertionError.class)
                .message()
                .matches("(?s)seed \\d+: the key " + start + "[^\n]* twice.*");
    }

    /** Returns how the keys of this digest's sender start. */
    private static String senderOf(Logs.Entry digest) {
        var origin = Origin.of(digest.event().getOutcome());
        return origin.isWebhook() ? "parvi-webhook-" : origin.hasFinalOutcomes() ? "welcome" : "key-";
    }

    @Test
    void a_removal_of_the_checkpoint_itself_is_found() {
        assertFound("the next event does not contain its state", store -> new ForwardingStore(store) {
            @Override
            public CompletableFuture<Void> erase(String log, long revision) {
                return super.erase(log, log.startsWith("purse/") ? revision + 1 : revision);
            }
        });
    }

    @Test
    void a_removal_that_does_not_wait_for_consumers_is_found() {
        assertFound("was purged before it was handled", store -> new ForwardingStore(store) {
            @Override
            public CompletableFuture<List<String>> consumersOf(String type) {
                return type.equals("purse") ? CompletableFuture.completedFuture(List.of()) : super.consumersOf(type);
            }
        });
    }

    @Test
    void a_removal_that_does_not_wait_for_senders_is_found() {
        assertFound("(has not ended|never got an outcome|is not handled)", store -> new ForwardingStore(store) {
            @Override
            public CompletableFuture<List<String>> consumersOf(String type) {
                return type.equals("remittance")
                        ? CompletableFuture.completedFuture(List.of())
                        : super.consumersOf(type);
            }
        });
    }

    @Test
    void a_removal_that_leaves_no_time_of_keys_is_found() {
        assertFoundWithout(DataKind.REMOVED_OUTCOMES.prefix());
    }

    @Test
    void a_removal_that_marks_no_senders_is_found() {
        assertFoundWithout(DataKind.HANDLED_MARKS.prefix());
    }

    private static void assertFoundWithout(String prefix) {
        assertFound("(twice|two outcomes|another outcome)", store -> new ForwardingStore(store) {
            @Override
            public CompletableFuture<Boolean> append(String log, long expectedHead, List<EventRecord> events) {
                return log.startsWith(prefix)
                        ? CompletableFuture.completedFuture(true)
                        : super.append(log, expectedHead, events);
            }
        });
    }

    private static void assertFound(String violation, UnaryOperator<DeliveryStore> broken) {
        assertThatThrownBy(() -> Purses.simulation()
                        .breaking(parts -> parts.decorateStores(broken, broken))
                        .run(SEEDS))
                .isInstanceOf(AssertionError.class)
                .message()
                .matches("(?s)seed \\d+: [^\n]*" + violation + ".*");
    }
}
