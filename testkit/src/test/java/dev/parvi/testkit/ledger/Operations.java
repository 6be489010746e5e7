package dev.parvi.testkit.ledger;

import dev.parvi.testkit.ledger.Release.Edit;
import dev.parvi.testkit.simulation.application.ProcessConsole;
import dev.parvi.testkit.simulation.application.ProcessConsole.Action;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.util.EnumSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The operators of one seed. They deploy changed code, roll it back, and use the flags of {@code parvi processes} in any order. */
final class Operations {
    /** After this many rounds with a held process, the operators only abandon, which must end every process. */
    private static final int PATIENT_ROUNDS = 10;

    private final EventLoop loop;
    private final Provider provider;
    private final List<Action> habits;
    private @Nullable ProcessConsole console;
    private Release release = Release.FIRST;
    private Release replaced = Release.FIRST;
    private long deployedAt;
    private int deployments;
    private int rounds;

    Operations(EventLoop loop, Provider provider) {
        this.loop = loop;
        this.provider = provider;
        this.deployments = loop.oneOf(1, 1, 2, 3);
        this.habits = loop.oneOf(List.of(
                List.of(Action.values()),
                List.of(Action.values()),
                List.of(Action.CANCEL, Action.RETRY),
                List.of(Action.FORCE, Action.RETRY)));
        provider.setRefusesRefunds(loop.chance(30));
        loop.after(1_000, this::act);
    }

    /** A restore replaces the console. */
    void use(ProcessConsole current) {
        console = current;
    }

    /** Returns the code for a replay. During an update, the nodes have different releases. */
    Release releaseOfReplay() {
        if (deployments > 0 && loop.chance(25)) {
            deployments--;
            deploy(changed());
        }
        return loop.now() < deployedAt && loop.chance(50) ? replaced : release;
    }

    private Release changed() {
        var edits = List.of(Edit.values());
        return new Release(
                EnumSet.of(loop.oneOf(edits), loop.oneOf(edits)), loop.random().nextLong());
    }

    private void deploy(Release next) {
        loop.trace(() -> "the operator deploys " + next);
        replaced = release;
        release = next;
        deployedAt = loop.now() + loop.oneOf(0, 0, 3_000);
    }

    private void act() {
        loop.after(loop.below(loop.oneOf(100, 5_000)), this::act);
        var current = console;
        if (current == null) return;
        var held = current.heldProcesses();
        if (held.isEmpty()) return;
        rounds++;
        if (rounds > PATIENT_ROUNDS) current.send(Action.ABANDON, loop.oneOf(held));
        else if (loop.chance(15)) deploy(loop.chance(50) ? Release.FIRST : replaced);
        else if (loop.chance(15)) provider.setRefusesRefunds(false);
        else current.send(loop.oneOf(habits), loop.chance(90) ? loop.oneOf(held) : Audit.TYPE + GeneratedRun.ROOT);
    }
}
