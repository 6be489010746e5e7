package dev.parvi.core.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.memory.InMemoryStore;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.PlannedSteps;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A consumer that has acted on an entity's events sends nothing when it later gets the state in their place. A skip is no such action. */
final class SkipRecordTest {
    private static final String LOG = DataKind.STEPS.logOf("mails", "order/o");
    private static final EventRecord ACTION =
            Logs.event(PlannedSteps.getDefaultInstance()).build();

    private final Logs logs = new StoreAdapter(new InMemoryStore());

    @Test
    void skips_alone_are_no_actions() {
        skip(1);
        skip(2);
        assertThat(hasOtherActions(List.of())).isFalse();

        append(ACTION);
        assertThat(hasOtherActions(List.of(logs.last(LOG).join().orElseThrow())))
                .isFalse();
    }

    @Test
    void a_skip_hides_no_earlier_action() {
        append(ACTION);
        skip(2);

        assertThat(hasOtherActions(List.of())).isTrue();
    }

    private boolean hasOtherActions(List<Logs.Entry> own) {
        return ActionLog.hasOtherActions(logs, LOG, logs.head(LOG).join(), own).join();
    }

    private void skip(long revision) {
        var event = new Logs.Entry("order/o", revision, EventRecord.getDefaultInstance());
        append(ActionLog.skipOf(event, "no address", 1, logs.last(LOG).join()));
    }

    private void append(EventRecord entry) {
        assertThat(logs.append(LOG, logs.head(LOG).join(), List.of(entry)).join())
                .isTrue();
    }
}
