package dev.parvi.testkit.edits;

import static dev.parvi.testkit.errands.Jar.note;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.EntityName;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.Tasks;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessInfo.Status;
import dev.parvi.protobuf.ProcessJoin;
import dev.parvi.protobuf.ProcessJoined;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessTurn;
import dev.parvi.testkit.edits.Program.Edit;
import dev.parvi.testkit.errands.Note;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** One seed: a process runs while its code is deployed, rolled back and restored. This class plays the clients, the worker and the operator. */
class Rollout extends SerialHost {
    private static final List<String> IDS = List.of("e", "tür-7", "注文-7", "x".repeat(260));
    private static final int ROUNDS_MAX = 1_000;

    private final RandomGenerator random;
    private final Program program;
    private final Oracle oracle;
    private final String root;
    private final int callsPerTurn;
    private final List<String> trace = new ArrayList<>();

    /** The processes that {@code verify} has named after the latest deployment, restore or abandonment. */
    private final Set<String> predicted = new HashSet<>();

    private boolean isSecond;
    private boolean mayDiffer;
    private boolean hasFaults;
    private boolean hasCrashed;

    Rollout(long seed) {
        random = new SplittableRandom(seed);
        program = Program.from(random);
        oracle = new Oracle(program, () -> fault(6), true);
        root = Program.oneOf(IDS, random);
        callsPerTurn = Program.oneOf(List.of(1, 3, CALLS_PER_TURN), random);
    }

    /** Returns the state that the engine gets. A broken variant changes it. */
    ProcessState shown(ProcessState stored) {
        return stored;
    }

    /** Returns the violations with the program and the trace, or an empty string. */
    final String run() {
        Interpreter.fillShelf(this);
        hasFaults = true;
        var backups = new ArrayList<>(List.of(backUpAll()));
        send(root, "Run", note("ann", 0));
        var deployedAt = 1 + random.nextInt(1 + random.nextInt(12));
        for (var round = 0; round <= deployedAt || !chance(15); round++) {
            if (round == deployedAt || (isSecond && chance(8))) deploy();
            if (chance(round == deployedAt ? 70 : 15)) actAsClient();
            if (chance(20)) backups.add(backUpAll());
            running().forEach(this::advance);
        }
        if (chance(25)) restore(Program.oneOf(backups, random));
        finish();
        return oracle.violations().isEmpty()
                ? ""
                : String.join("\n", oracle.violations()) + "\n" + program + "\n" + String.join("\n", trace);
    }

    private Runnable backUpAll() {
        var store = backUp();
        var timeline = oracle.backUp();
        var name = "backup " + trace.size();
        trace.add(name);
        return () -> {
            trace.add("restore of " + name);
            store.run();
            oracle.restore(timeline);
        };
    }

    /** If the process is lost, its client repeats the request, or another client gets the same id. */
    private void restore(Runnable backup) {
        judgeEnded();
        backup.run();
        verify();
        send(root, "Run", note(chance(50) ? "ann" : "bob", 0));
        while (!chance(20)) {
            running().forEach(this::advance);
            if (chance(20)) actAsClient();
        }
    }

    /** Deploys the other release. A marker does not protect a rollback, because the first release lacks the new branch. */
    private void deploy() {
        isSecond = !isSecond;
        mayDiffer |= program.edit() != Edit.NONE && program.edit() != Edit.RETIME && !(program.isMarked() && isSecond);
        trace.add(isSecond ? "deployment" : "rollback");
        verify();
    }

    private void verify() {
        predicted.clear();
        var rehearsed = Interpreter.release(
                program,
                isSecond,
                new Oracle(
                        program,
                        () -> {
                            oracle.report("verify: the rehearsal has called the provider");
                            return false;
                        },
                        false));
        for (var id : running()) {
            var state = shown(stateOf(id));
            // The check of stored messages finds a signal that no wait has taken yet.
            if (program.edit() == Edit.RETYPE_SIGNAL && state.getSignalsCount() > 0) predicted.add(id);
            var finding = rehearse(rehearsed, id, state);
            if (finding == null) continue;
            trace.add("verify names " + id + ": " + finding);
            predicted.add(id);
            requireReason(id, finding);
        }
    }

    private void actAsClient() {
        var id = chance(80) ? root : Program.oneOf(processes(), random);
        if (chance(35)) cancel(id);
        else
            send(
                    id,
                    "Nudge",
                    Interpreter.signal("signal " + trace.size(), isSecond && program.edit() == Edit.RETYPE_SIGNAL));
    }

    private void cancel(String id) {
        stop(id, "Cancel", Empty.getDefaultInstance());
    }

    private void stop(String id, String rpc, Message request) {
        var state = stateOf(id);
        // The compensations of a process that is already failing keep their time.
        oracle.onCancelRequested(nameOf(id), state.getCancelRequested() || state.hasFailure() ? Instant.MIN : now());
        send(id, rpc, request);
    }

    /** Runs the open turn of a process, or ends its wait if that is possible. */
    private void advance(String id) {
        var state = stateOf(id);
        var awaited = state.getWait().getCall();
        if (!state.hasWait()) {
            takeTurn(id);
            hasCrashed = false;
        } else if (awaited.getKind() == ProcessCall.Kind.PROCESS)
            join(id, awaited.getName(), state.getCancelRequested());
        else if (awaited.hasJoin() && !(awaited.getJoin().getTimed() && chance(30))) {
            for (var child : Tasks.awaitedChildren(state))
                join(id, child, awaited.getJoin().getMode() == ProcessJoin.Mode.STOP);
            trace.add("tasks of " + id);
            runTasks(Interpreter.release(program, isSecond, oracle), id);
            hasCrashed = false;
            advanceTo(now().plusSeconds(20));
        } else {
            advanceTo(Calls.instant(state.getWait().getUntil()));
            send(
                    id,
                    ".Resume",
                    ProcessTurn.newBuilder().setNumber(state.getTurn()).build());
        }
    }

    private void join(String id, String child, boolean cancels) {
        var joined = ProcessJoined.newBuilder().setParent(entityOf(id)).setCancels(cancels);
        var result = (ProcessCall) Calls.require(execute(EntityName.parse(child).id(), ".Join", joined.build()));
        if (Calls.hasOutcome(result))
            send(
                    id,
                    ".Notify",
                    result.toBuilder()
                            .setKind(ProcessCall.Kind.PROCESS)
                            .setName(child)
                            .build());
    }

    private void takeTurn(String id) {
        var state = stateOf(id);
        if (state.getStatus() != Status.RUNNING || state.hasWait()) return;
        trace.add("turn " + state.getTurn() + " of " + id);
        var hold = runTurn(Interpreter.release(program, isSecond, oracle), id, shown(state));
        if (stateOf(id).hasWait()) oracle.onWaiting(nameOf(id));
        if (hold == null || hasCrashed) return;
        trace.add("  held: " + hold);
        requireReason(id, hold);
        if (Withheld.reasonOf(hold) == HoldReason.CODE_DIFFERS && !predicted.contains(id))
            oracle.report("unpredicted: " + id + " is held: " + hold);
    }

    private void requireReason(String id, Throwable hold) {
        var hasReason = switch (Withheld.reasonOf(hold)) {
            case CODE_DIFFERS -> mayDiffer;
            case NO_OUTCOME -> hasFaults;
            case MISUSE -> program.has(Statement.Kind.NESTED_COMPENSATION::equals);
            case COMPENSATION_FAILED -> program.has(Statement.Kind.REJECTED_COMPENSATION::equals);
            default -> Interpreter.BUG.equals(hold.getMessage());
        };
        if (!hasReason) oracle.report("held: " + id + " has no reason for " + hold);
    }

    private void finish() {
        hasFaults = false;
        for (var round = 0; round < ROUNDS_MAX && !running().isEmpty(); round++)
            for (var id : running()) {
                advance(id);
                if (stateOf(id).hasHold()) resolve(id, round < ROUNDS_MAX / 100);
            }
        running().forEach(id -> oracle.report("endless: the operator cannot end " + id));
        judgeEnded();
    }

    /** The operator tries everything at first, and later only what must end any process. */
    private void resolve(String id, boolean isPatient) {
        if (isPatient && chance(25)) deploy();
        else if (isPatient && chance(40)) cancel(id);
        else if (isPatient && chance(30)) send(id, ".Retry", Empty.getDefaultInstance());
        else {
            var hold = stateOf(id).getHold();
            var isUnreached = hold.getReason() == HoldReason.CODE_DIFFERS
                    || (hold.getPart() == 0 && mayDiffer && predicted.contains(id));
            if (isUnreached) oracle.onAbandoned(nameOf(id));
            stop(id, ".Abandon", StringValue.getDefaultInstance());
            verify();
        }
    }

    private void judgeEnded() {
        for (var id : processes()) {
            var state = stateOf(id);
            if (state.getStatus() != Status.RUNNING) oracle.onEnded(nameOf(id), state.getStatus());
        }
    }

    @Override
    CommandOutcome transmit(EntityCommand command) {
        if (isLost()) return new OutcomeUnknown("the request is lost");
        var outcome = execute(command);
        if (isLost()) return new OutcomeUnknown("the answer is lost");
        return !command.type().isProcess() && fault(3)
                ? Rejection.of(Rejection.Code.ENTITY_FAILED, "no outcome")
                : outcome;
    }

    /** While a message is under way, a client may act, a second node may take the turn over, and the node may crash. */
    private boolean isLost() {
        if (hasCrashed) return true;
        if (fault(1)) actAsClient();
        if (fault(1)) takeTurn(Program.oneOf(processes(), random));
        hasCrashed = fault(4);
        if (hasCrashed) trace.add("  crash");
        return hasCrashed || fault(2);
    }

    private void send(String id, String rpc, Message request) {
        trace.add(rpc + " to " + id
                + (execute(id, rpc, request) instanceof Rejection rejection ? ": " + rejection.message() : ""));
    }

    private String nameOf(String id) {
        return Oracle.nameOf(
                id, Calls.parse(Note.getDefaultInstance(), stateOf(id).getRequest()));
    }

    private List<String> running() {
        return processes().stream()
                .filter(id -> stateOf(id).getStatus() == Status.RUNNING)
                .toList();
    }

    private boolean fault(int percent) {
        return hasFaults && chance(percent);
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    @Override
    final void onAdded(Note note) {
        trace.add("  a jar gets " + note.getText());
        oracle.onAdded(note);
    }

    @Override
    public final boolean isEnding() {
        return hasCrashed;
    }

    @Override
    public final int callsPerTurn() {
        return callsPerTurn;
    }

    /** Both releases have the same lambdas, with other values. */
    @Override
    public final boolean isStrict() {
        return program.edit() == Edit.NONE;
    }
}
