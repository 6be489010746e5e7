package dev.parvi.core.inspection;

import dev.parvi.core.delivery.PastStates;
import dev.parvi.core.logs.LogPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.Withheld;
import dev.parvi.core.process.TurnRunner;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.process.DurableProcess;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessState;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Replays some waiting processes when a node starts, and names what its code or settings have changed for them. Otherwise the first sign would be a hold when
 * their waits end, perhaps days later. It takes only the oldest and the newest, so that its cost does not grow with their number.
 */
public final class WaitingProcesses {
    private static final int FROM_EACH_END = 100;

    /** Sentences may contain the ids of entities, and so differ for each process. */
    private static final int LINES_MAX = 10;

    private final DeliveryStore store;
    private final DurableProcess<?, ?> process;

    /** The processes that each sentence concerns. */
    private final Map<String, List<String>> holds = new ConcurrentHashMap<>();

    private final Map<String, List<String>> advice = new ConcurrentHashMap<>();
    private int replayed;

    private WaitingProcesses(DeliveryStore store, DurableProcess<?, ?> process) {
        this.store = store;
        this.process = process;
    }

    /** Blocks until the processes are replayed. Throws if the store or its index cannot be read. */
    public static WaitingProcesses replay(DeliveryStore store, EntityClient lists, DurableProcess<?, ?> process) {
        var running = ListQuery.of(lists, process.type())
                .where("status", ProcessInfo.Status.RUNNING)
                .limit(FROM_EACH_END);
        var ids =
                new LinkedHashSet<>(Failures.await(running.orderBy("startedAt").ids()));
        if (ids.size() == FROM_EACH_END)
            ids.addAll(Failures.await(running.orderBy("-startedAt").ids()));
        var waiting = new WaitingProcesses(store, process);
        for (var id : ids) {
            var entity = new EntityName(process.type().name(), id).text();
            Failures.await(store.head(entity).thenCompose(head -> LogPages.first(store, entity, head, head)))
                    .ifPresent(waiting::replay);
        }
        return waiting;
    }

    private void replay(Logs.Entry last) {
        var host = new DryDelivery(
                store, Map.of(process.type().name(), process.entity()), sentence -> add(advice, sentence, last));
        if (!last.has(ProcessEvent.getDefaultInstance())) return;
        var state = (ProcessState) new PastStates(host).after(last);
        if (!state.hasWait()) return;
        replayed++;
        try {
            TurnRunner.replay(host, process, last, state).join();
        } catch (CompletionException failed) {
            if (Withheld.reasonOf(Failures.cause(failed)) == HoldReason.CODE_DIFFERS)
                add(holds, Failures.cause(failed).toString(), last);
        }
    }

    private static void add(Map<String, List<String>> sentences, String sentence, Logs.Entry last) {
        sentences.computeIfAbsent(sentence, first -> new ArrayList<>()).add(last.log());
    }

    /** Returns a line for each reason for which processes will be held. */
    public List<String> holds() {
        return lines(
                holds,
                "will be held when their waits end, because ",
                ". Roll back, or see `parvi verify` for all of them");
    }

    /** Returns a line for each change that holds no process. */
    public List<String> advice() {
        return lines(advice, "continue, although ", "");
    }

    private List<String> lines(Map<String, List<String>> sentences, String before, String after) {
        return sentences.entrySet().stream()
                .limit(LINES_MAX)
                .map(each -> each.getValue().size() + " of " + replayed + " replayed processes, such as "
                        + each.getValue().getFirst() + ", " + before + each.getKey() + after)
                .toList();
    }
}
