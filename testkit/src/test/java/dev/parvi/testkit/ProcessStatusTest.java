package dev.parvi.testkit;

import static dev.parvi.testkit.errands.Jar.note;
import static java.time.Duration.ofDays;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.parvi.protobuf.ProcessInfo.Status;
import dev.parvi.testkit.errands.Errand;
import dev.parvi.testkit.errands.ErrandClient;
import dev.parvi.testkit.errands.Note;
import dev.parvi.testkit.errands.Summons;
import org.junit.jupiter.api.Test;

/** Tests the status of a process's own, and the signal that starts a process. */
final class ProcessStatusTest extends ErrandFixture {
    @Test
    void get_and_lists_have_the_last_status_also_after_the_end() throws InvalidProtocolBufferException {
        release(process -> {
            process.status(note("waits", 1));
            Errand.nudge(process, ofDays(1));
            process.status(note("done", 2));
        });
        start("waits", "done", "cancelled");
        errands.nudge("done", note("", 0));
        errands.cancel("cancelled");

        assertThat(errands.get("done").getCustomStatus().unpack(Note.class)).isEqualTo(note("done", 2));
        var list = ErrandClient.of(entities).list();
        assertThat(list.where("customStatus.amount", 1).ids().join()).containsExactlyInAnyOrder("waits", "cancelled");
        assertThat(list.where("custom_status.amount", 1)
                        .where("status", Status.RUNNING)
                        .ids()
                        .join())
                .containsExactly("waits");
        assertThat(list.orderBy("-customStatus.amount").ids().join()).startsWith("done");
        assertThatThrownBy(() -> list.where("customStatus.text", "x").ids().join())
                .hasMessageContaining("= \"text\"; to the message Note");
    }

    @Test
    void another_message_is_no_status() {
        release(process -> process.status(Summons.getDefaultInstance()));

        assertThatThrownBy(() -> start("e")).hasMessageContaining("process.status needs the message");
    }

    @Test
    void a_signal_starts_its_process_once_and_is_there_at_the_first_wait() {
        errand.replace((request, process) -> {
            var first = (Summons)
                    process.first(Errand.ON_SUMMON, process.until(START)).value();
            var second = (Summons) process.first(Errand.ON_SUMMON).value();
            return note(request.getText() + first.getText() + second.getText(), 0);
        });
        var summons = Summons.newBuilder().setText("1");
        assertThatThrownBy(() -> errands.summon("e", summons.build())).hasMessageContaining("has not started");
        errands.summon("e", summons.setRequest(note("a", 0)).build());
        errands.summon("e", summons.setText("2").setRequest(note("b", 0)).build());

        assertThat(errands.run("e", note("a", 0)).getText()).isEqualTo("a12");
        entities.advance(ofDays(40));
        assertThatThrownBy(() -> errands.summon("e", summons.build())).hasMessageContaining("was removed");
    }
}
