package dev.parvi.testkit.ledger;

import dev.parvi.core.copy.Progress;
import dev.parvi.core.inspection.LostCommands;
import dev.parvi.core.inspection.LostSteps;
import dev.parvi.testkit.errands.ErrandEntity;
import dev.parvi.testkit.errands.Jar;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** Asks the code of {@code parvi lost} about a restore. */
final class LostHistory implements LostCommands.Listener {
    private final List<LostCommands.Missing> commands = new CopyOnWriteArrayList<>();

    private LostHistory() {}

    /** Returns the keys of the steps that are listed as lost, and that the manual asks the operator to undo. */
    static Set<String> keysOfSteps(LostCommands.Pair stores) {
        var lost = new LostHistory();
        new LostCommands(stores, "", Progress.silent(), lost).run();
        var steps = new LostSteps(stores, lost.commands, List.of(new Jar(), new ErrandEntity()));
        return steps.inJournals(lost.commands).stream()
                .filter(step -> step.status() == LostCommands.Status.LOST)
                .map(LostSteps.Step::key)
                .collect(Collectors.toSet());
    }

    @Override
    public void onCommand(LostCommands.Missing command) {
        commands.add(command);
    }

    @Override
    public void onUnreadable(String entity, long first, long last, String why) {
        throw new AssertionError(entity + " is " + why);
    }
}
