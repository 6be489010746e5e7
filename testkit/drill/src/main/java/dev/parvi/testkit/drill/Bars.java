package dev.parvi.testkit.drill;

import dev.parvi.testkit.drill.DrillLog.LogEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** The periods in which a node, the store or a connection between two nodes was impaired, derived from faults and their repairs. */
final class Bars {
    private static final String DISK = "disk";
    private static final Duration SHORT = Duration.ofMillis(500);
    private static final String BETWEEN = "\u2013";

    private final Map<String, Bar> open = new LinkedHashMap<>();
    private final List<Bar> bars = new ArrayList<>();

    private Bars() {}

    /** Returns the bars in the order in which they began. */
    static List<Bar> of(List<LogEntry> entries, Duration end) {
        var bars = new Bars();
        for (var entry : entries) {
            if (entry.isFault()) bars.onFault(entry.at(), entry.text());
            else if (!entry.node().isEmpty()) bars.onNote(entry);
        }
        List.copyOf(bars.open.keySet()).forEach(lane -> bars.close(lane, end));
        return bars.bars;
    }

    private void onFault(Duration at, String notation) {
        var words = notation.split(" ");
        switch (words[0]) {
            case "kill" -> begin(words[1], at, Kind.KILLED, notation);
            case "terminate", "stop" -> begin(words[1], at, Kind.STOPPED, notation);
            case "remove" -> Arrays.stream(words).skip(1).forEach(name -> close(name, at));
            case "add" -> Arrays.stream(words).skip(1).forEach(name -> begin(name, at, Kind.ADDED, notation));
            case "freeze" -> begin(words[1], at, Kind.FROZEN, notation);
            case "starve" -> begin(words[1], at, Kind.STARVED, notation);
            case "thaw", "feed" -> closeWithServers(words[1], at);
            case "cut" -> begin(lane(words[1], words[3]), at, Kind.CUT, notation);
            case "lose", "delay", "reorder", "corrupt" -> begin(lane(words[1], words[3]), at, Kind.LOSS, notation);
            case "bridge" -> begin(lane(words[1], words[5]), at, Kind.CUT, notation);
            case "flap" ->
                bars.add(new Bar(
                        lane(words[1], words[3]),
                        at,
                        at.plusMillis(Long.parseLong(words[4]) * Long.parseLong(words[6])),
                        Kind.FLAPPING,
                        notation));
            case "jump" -> begin(words[1], at, Kind.CLOCK, notation);
            case "right" -> close(words[1], at);
            case "fill", "fail", "slow" -> begin(DISK, at, Kind.DISK, notation);
            case "power" -> bars.add(new Bar(DISK, at, at.plus(SHORT), Kind.DISK, notation));
            case "clear", "mend" -> close(DISK, at);
            case "partition" -> partition(at, notation);
            case "heal" ->
                open.keySet().stream()
                        .filter(lane -> lane.contains(BETWEEN))
                        .toList()
                        .forEach(lane -> close(lane, at));
            default -> {}
        }
    }

    private void onNote(LogEntry note) {
        if (note.type() == DrillLog.Type.EXITED) begin(note.node(), note.at(), Kind.GONE, note.text());
        if (note.type() == DrillLog.Type.READY) closeWithServers(note.node(), note.at());
    }

    private void partition(Duration at, String notation) {
        var sides = Arrays.stream(notation.substring("partition ".length()).split(" \\| "))
                .map(side -> List.of(side.split(" ")))
                .toList();
        for (var one = 0; one < sides.size(); one++)
            for (var other = one + 1; other < sides.size(); other++)
                for (var from : sides.get(one))
                    for (var to : sides.get(other)) begin(lane(from, to), at, Kind.CUT, notation);
    }

    private static String lane(String one, String other) {
        return String.join(BETWEEN, new TreeSet<>(List.of(one, other)));
    }

    private void begin(String lane, Duration at, Kind kind, String text) {
        close(lane, at);
        open.put(lane, new Bar(lane, at, at, kind, text));
    }

    /** A repair of the store also repairs its single servers. */
    private void closeWithServers(String lane, Duration at) {
        close(lane, at);
        if (lane.equals("store")) for (var number = 1; number <= 3; number++) close("server-" + number, at);
    }

    private void close(String lane, Duration at) {
        var bar = open.remove(lane);
        if (bar != null) bars.add(new Bar(lane, bar.from, at, bar.kind, bar.text));
    }

    /** The kinds of impairment. */
    enum Kind {
        KILLED,
        STOPPED,
        FROZEN,
        /** The process ended without a fault of the schedule, as a node does when the cluster has removed it. */
        GONE,
        STARVED,
        /** The node exists only because the drill added it. */
        ADDED,
        CLOCK,
        DISK,
        CUT,
        FLAPPING,
        LOSS
    }

    /**
     * One period of impairment.
     *
     * @param lane a node, the {@code store}, or two nodes joined by a dash
     */
    record Bar(String lane, Duration from, Duration to, Kind kind, String text) {}
}
