package dev.parvi.testkit.drill;

import dev.parvi.testkit.cluster.Needs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * The faults of a drill and their times: a pure function of the seed, the duration, the number of nodes and the kinds of faults. Each kind
 * is used once before any is repeated, as far as the time allows. The last episode ends with its repair.
 */
record FaultSchedule(List<Episode> episodes) {
    private static final Duration CALM_FIRST = Duration.ofSeconds(5);
    private static final Duration CALM_LAST = Duration.ofSeconds(4);
    private static final int CALM_MIN_SECONDS = 4;
    private static final int CALM_MAX_SECONDS = 10;

    /** The shortest time between a repair and the next episode. */
    static final Duration CALM_MIN = Duration.ofSeconds(CALM_MIN_SECONDS);

    FaultSchedule {
        episodes = List.copyOf(episodes);
    }

    /**
     * @param kinds the kinds of faults to use, at least one
     */
    static FaultSchedule of(long seed, Duration duration, int nodes, List<FaultKind> kinds) {
        var random = new Random(seed);
        var episodes = new ArrayList<Episode>();
        var bag = new ArrayList<FaultKind>();
        var end = duration.minus(CALM_LAST);
        var now = CALM_FIRST;
        while (true) {
            if (bag.isEmpty()) bag.addAll(shuffled(kinds, random));
            var next = firstThatFits(bag, random, nodes, now, end);
            if (next.isEmpty()) return new FaultSchedule(episodes);
            episodes.add(next.get().episode);
            now = next.get()
                    .end
                    .plusMillis(
                            1000L * CALM_MIN_SECONDS + random.nextInt(1000 * (CALM_MAX_SECONDS - CALM_MIN_SECONDS)));
        }
    }

    /** Returns the kinds of faults for a cluster of this size on a machine with these abilities. */
    static List<FaultKind> kinds(int nodes, Set<Needs> allowed) {
        return Arrays.stream(FaultKind.values())
                .filter(kind -> kind.fits(nodes) && allowed.contains(kind.needs()))
                .toList();
    }

    private static List<FaultKind> shuffled(List<FaultKind> kinds, Random random) {
        var shuffled = new ArrayList<>(kinds);
        Collections.shuffle(shuffled, random);
        // A ring slows the nodes down, so the last kinds are often not reached. Its own faults are the reason to start
        // it.
        shuffled.sort(Comparator.comparing(kind -> !kind.needsRing()));
        return shuffled;
    }

    private static Optional<Written> firstThatFits(
            List<FaultKind> bag, Random random, int nodes, Duration now, Duration end) {
        for (var kind : List.copyOf(bag)) {
            var script = new Script(random, nodes, now);
            kind.write(script);
            if (script.now().compareTo(end) > 0) continue;
            bag.remove(kind);
            return Optional.of(new Written(script.toEpisode(kind), script.now()));
        }
        return Optional.empty();
    }

    private record Written(Episode episode, Duration end) {}
}
