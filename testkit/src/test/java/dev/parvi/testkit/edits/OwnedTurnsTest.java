package dev.parvi.testkit.edits;

import static dev.parvi.testkit.errands.Jar.note;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.process.OwnedTurns;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.testkit.errands.Errand;
import dev.parvi.testkit.errands.JarClient;
import dev.parvi.testkit.errands.Note;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
final class OwnedTurnsTest extends SerialHost {
    private final Errand errand =
            new Errand((request, process) -> JarClient.blocking(process).add("till", request));
    private final List<Note> added = new ArrayList<>();
    private final List<ProcessState> statesAtCommands = new ArrayList<>();

    /** A removed owner can have the worker's record of a command in its state, although the store will refuse it. */
    @Test
    void an_owner_sends_no_command_whose_record_is_only_in_its_memory() {
        execute("e", "Run", note("sale", 1));
        var dropRecord = backUp();
        assertThat(runTurn(errand, "e", stateOf("e"))).isNull();
        dropRecord.run();
        added.clear();
        var turns = new OwnedTurns(this, errand, left -> {});

        var isLeftToWorker = turns.onStored(turnOf("e"), statesAtCommands.get(0), true);

        assertThat(added).isEmpty();
        assertThat(isLeftToWorker).isTrue();
        turns.onStored(turnOf("e"), stateOf("e"), false);
        assertThat(added).hasSize(1);
    }

    @Override
    CommandOutcome transmit(EntityCommand command) {
        if (!command.type().isProcess()) statesAtCommands.add(stateOf("e"));
        return execute(command);
    }

    @Override
    void onAdded(Note note) {
        added.add(note);
    }
}
