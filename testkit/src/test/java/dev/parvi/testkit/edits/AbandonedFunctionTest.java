package dev.parvi.testkit.edits;

import static dev.parvi.testkit.errands.Jar.note;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.StringValue;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.testkit.errands.Errand;
import dev.parvi.testkit.errands.JarClient;
import dev.parvi.testkit.errands.Note;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A case that only about one seed in 4,000 meets. */
final class AbandonedFunctionTest extends SerialHost {
    private final List<String> added = new ArrayList<>();

    @Test
    void code_with_another_order_registers_its_compensations_in_the_first_turn() {
        execute("e", "Run", note("", 0));
        assertThat(runTurn(adding("a", "b"), "e", stateOf("e"))).hasMessage("a bug");
        assertThat(runTurn(adding("b", "a"), "e", stateOf("e"))).hasMessageContaining("differs");
        execute("e", ".Abandon", StringValue.getDefaultInstance());
        assertThat(runTurn(adding("b", "a"), "e", stateOf("e"))).isNull();
        assertThat(added).containsExactly("a", "b", "undo b");
    }

    private static Errand adding(String... texts) {
        return new Errand((request, process) -> {
            var jars = JarClient.blocking(process);
            for (var text : texts) {
                jars.add("j", note(text, 0));
                if (text.equals("b")) process.onFailure(() -> jars.add("j", note("undo " + text, 0)));
            }
            throw new IllegalStateException("a bug");
        });
    }

    @Override
    CommandOutcome transmit(EntityCommand command) {
        return execute(command);
    }

    @Override
    void onAdded(Note note) {
        added.add(note.getText());
    }
}
