package dev.parvi.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The loads of one part of the {@link Survey}. Each is compared with a <i>floor</i>, the simplest way to do similar work, in the same rounds. */
final class SurveyTable {
    /** The name of a load of the earlier release ends with this. */
    static final String EARLIER = ", earlier";

    private final Rounds rounds = new Rounds();
    private final List<Row> rows = new ArrayList<>();

    private record Row(String name, String floor) {}

    /** @param floor the name of another load, or an empty string */
    void add(String name, String floor, Supplier<Turn> load) {
        rounds.add(name, load);
        if (!name.endsWith(EARLIER)) rows.add(new Row(name, floor));
    }

    /** Prints rates, and their ratios. */
    void printRates(int count) {
        rounds.warmUp();
        printColdRates(count);
    }

    /** Like {@link #printRates}, for loads that start a node in each turn. */
    void printColdRates(int count) {
        print(
                count,
                "per s",
                "| calls | per s | p50 ms | node's CPU µs | floor | rate, of the floor | of the earlier release |",
                List.of("per s", "p50 ms", "CPU us"));
    }

    /** Prints times, and the ratios of the CPU times. */
    void printTimes(int count) {
        print(
                count,
                "CPU ms",
                "| program | ms | CPU ms | floor | CPU, of the floor | of the earlier release |",
                List.of("p50 ms", "CPU ms"));
    }

    private void print(int count, String compared, String head, List<String> figures) {
        if (rows.isEmpty()) return;
        rounds.run(count);
        System.out.println(head + "\n|---|" + "--:|".repeat(figures.size()) + "---|--:|--:|");
        for (var row : rows) {
            var cells = new ArrayList<>(List.of(row.name));
            figures.forEach(figure -> cells.add(rounds.median(row.name, figure)));
            cells.addAll(List.of(
                    row.floor,
                    rounds.ratio(row.name, row.floor, compared),
                    rounds.ratio(row.name, row.name + EARLIER, compared)));
            System.out.println("| " + String.join(" | ", cells) + " |");
        }
        System.out.println();
        rounds.requireNoFailure();
    }
}
