package dev.parvi.core.process;

import dev.parvi.core.delivery.Activity;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.Retry;
import dev.parvi.process.journal.Calls;
import dev.parvi.protobuf.HoldReason;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Replays a function without effects, to get at the code of one of its tasks. */
final class TaskReplay extends JournalEffects {
    private final int place;
    private final @Nullable Consumer<StepCode> attempt;
    private final Map<Integer, Retry> policies = new HashMap<>();
    private volatile @Nullable StepCode found;

    private TaskReplay(TurnRunner.Start start, int place, @Nullable Consumer<StepCode> attempt) {
        super(start, Activity.within(""), true);
        this.place = place;
        this.attempt = attempt;
    }

    /** Replays all recorded calls, because no step may run under code that differs. */
    static CompletableFuture<CheckedTasks> check(TurnRunner.Start start, int place) {
        var replay = new TaskReplay(start, place, null);
        return replay.replay(start)
                .thenApply(code -> new CheckedTasks(
                        start,
                        replay.policies,
                        start.state().getCalls(place).getTask().getTrace()));
    }

    /**
     * Replays the function on this thread, and makes the attempt when the replay reaches the step. The step's code thus sees the variables and open
     * resources that the function has at that point.
     */
    static CompletableFuture<StepCode> run(TurnRunner.Start start, int place, Consumer<StepCode> attempt) {
        return new TaskReplay(start, place, attempt).replay(start);
    }

    private CompletableFuture<StepCode> replay(TurnRunner.Start start) {
        return TurnRunner.runHere(start, this)
                .thenApply(done -> Optional.ofNullable(found)
                        .orElseThrow(() -> new Withheld(
                                HoldReason.CODE_DIFFERS,
                                "the code does not get to "
                                        + Calls.describe(start.state().getCalls(place)))));
    }

    @Override
    public void onTask(int at, Supplier<StepCode> code) {
        if (attempt == null) policies.put(at, code.get().step().retry());
        if (at != place) return;
        var own = code.get();
        found = own;
        if (attempt == null) return;
        attempt.accept(own);
        throw new Stop(Stop.Kind.LOST, null);
    }

    @Override
    public boolean endsWithPart() {
        return found != null;
    }
}
