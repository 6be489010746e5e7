package dev.parvi.runtime.command.copy;

import dev.parvi.core.inspection.LostAction;
import dev.parvi.core.inspection.LostCommands;
import dev.parvi.core.inspection.LostCommands.Missing;
import dev.parvi.core.inspection.LostSteps;
import dev.parvi.core.inspection.LostSteps.Step;
import dev.parvi.core.inspection.OtherEnd;
import dev.parvi.entity.Entity;
import dev.parvi.entity.Origin;
import dev.parvi.persistence.EventStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Gathers what {@code parvi lost} finds, and orders it for an operator: the commands from outside by their time, which is the order in which to
 * repeat them, and beneath each what has followed from it.
 */
final class LostList implements LostCommands.Listener {
    private final LostReport report;
    private final List<Missing> commands = new ArrayList<>();
    private final List<LostAction> actions = new ArrayList<>();
    private final Set<Event> listed = new HashSet<>();
    private final Map<Event, List<Missing>> consequences = new LinkedHashMap<>();
    private final Map<Event, List<Step>> steps = new LinkedHashMap<>();

    LostList(LostReport report) {
        this.report = report;
    }

    /** @param revision as clients saw it */
    private record Event(String entity, long revision) {
        static Event of(Origin.Event cause) {
            return new Event(cause.entity(), cause.revision());
        }

        static List<Event> of(Missing command) {
            return command.events().stream()
                    .map(event -> new Event(event.log(), event.shownRevision()))
                    .toList();
        }
    }

    private record Line(int depth, Missing command) {}

    @Override
    public synchronized void onCommand(Missing command) {
        commands.add(command);
        listed.addAll(Event.of(command));
    }

    @Override
    public synchronized void onAction(LostAction action) {
        actions.add(action);
    }

    @Override
    public void onUnreadable(String entity, long first, long last, String why) {
        report.printUnreadable(entity, first, last, why);
    }

    /** Adds the steps, and prints all. Call it after the comparison. */
    void print(LostCommands.Pair stores, String prefix, List<Entity<?, ?>> code) {
        var search = new LostSteps(stores, commands, code);
        var causes = new LinkedHashMap<Event, Origin.Event>();
        commands.sort(Comparator.comparingLong((Missing each) -> each.last().getTimeMillis()));
        for (var command : inOrderOfEntities())
            command.origin().event().ifPresent(cause -> {
                causes.putIfAbsent(Event.of(cause), cause);
                consequences
                        .computeIfAbsent(Event.of(cause), first -> new ArrayList<>())
                        .add(command);
            });
        var found = new ArrayList<>(search.find(prefix, this));
        found.addAll(search.inJournals(inOrderOfEntities()));
        for (var step : found) {
            causes.putIfAbsent(Event.of(step.cause()), step.cause());
            steps.computeIfAbsent(Event.of(step.cause()), first -> new ArrayList<>())
                    .add(step);
        }
        for (var command : inOrderOfEntities()) {
            if (!command.isFromOutside()) continue;
            report.print(command, 0);
            printAfter(Event.of(command), stores.current());
        }
        causes.forEach((event, cause) -> {
            if (listed.contains(event)) return;
            report.printCause(cause, search.isKept(cause));
            printAfter(List.of(event), stores.current());
        });
        actions.addAll(search.actionsIn(inOrderOfEntities()));
        actions.stream().sorted(Comparator.comparingLong(LostAction::millis)).forEach(report::print);
    }

    /** Clocks differ, so the commands of an entity take the places that their times give them in the order of their revisions. */
    private List<Missing> inOrderOfEntities() {
        var byEntity = new HashMap<String, ArrayDeque<Missing>>();
        commands.stream()
                .sorted(Comparator.comparingLong(Missing::revision))
                .forEach(command -> byEntity.computeIfAbsent(command.entity(), first -> new ArrayDeque<>())
                        .add(command));
        return commands.stream()
                .map(command -> byEntity.getOrDefault(command.entity(), new ArrayDeque<>())
                        .remove())
                .toList();
    }

    /** A process can be too long for recursion. */
    private void printAfter(List<Event> events, EventStore current) {
        var open = new ArrayDeque<Line>();
        follow(events, 1, open);
        while (!open.isEmpty()) {
            var line = open.pop();
            // The commands with which a process stores its progress mean nothing to an operator.
            var isShown = !line.command.last().getMethod().startsWith(".");
            if (isShown) report.print(line.command, line.depth);
            OtherEnd.of(line.command, current).ifPresent(end -> report.print(end, line.depth));
            follow(Event.of(line.command), line.depth + (isShown ? 1 : 0), open);
        }
    }

    private void follow(List<Event> events, int depth, ArrayDeque<Line> open) {
        var next = new ArrayList<Missing>();
        for (var event : events) {
            steps.getOrDefault(event, List.of()).forEach(step -> report.print(step, depth));
            next.addAll(consequences.getOrDefault(event, List.of()));
        }
        for (var n = next.size() - 1; n >= 0; n--) open.push(new Line(depth, next.get(n)));
    }
}
