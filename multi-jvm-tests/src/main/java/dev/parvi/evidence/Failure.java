package dev.parvi.evidence;

import dev.parvi.testkit.cluster.Fault;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** A failure or a regular stop of one node in a cluster, with the limit for the waiting time of clients that use the other nodes. */
enum Failure {
    /** The shard coordinator runs on the oldest node. */
    KILL_OLDEST("kill -9 of the oldest node", 0, Duration.ofSeconds(3), victim -> List.of(Fault.kill(victim))),
    KILL_MIDDLE("kill -9 of the second node", 1, Duration.ofSeconds(3), victim -> List.of(Fault.kill(victim))),
    KILL_YOUNGEST("kill -9 of the youngest node", 2, Duration.ofSeconds(3), victim -> List.of(Fault.kill(victim))),
    /** The host neither responds nor refuses connections. */
    LOSE_HOST(
            "loss of a host",
            0,
            Duration.ofSeconds(5),
            victim -> List.of(Fault.partition(alone(victim)), Fault.freeze(victim))),
    FREEZE("freeze of a node", 0, Duration.ofSeconds(10), victim -> List.of(Fault.freeze(victim))),
    /** The other nodes may keep the starved node or remove it. In both cases they must respond, and no other node may leave. */
    STARVE("a fifth of a core for a node", 0, Duration.ofSeconds(10), victim -> List.of(Fault.starve(victim, 0.2))),
    STOP_OLDEST(
            "graceful stop of the oldest node", 0, Duration.ofMillis(500), victim -> List.of(Fault.terminate(victim))),
    STOP_YOUNGEST(
            "graceful stop of the youngest node",
            2,
            Duration.ofMillis(500),
            victim -> List.of(Fault.terminate(victim)));

    private final String title;
    private final int victimByAge;
    private final Duration goal;
    private final Function<String, List<Fault>> faults;

    Failure(String title, int victimByAge, Duration goal, Function<String, List<Fault>> faults) {
        this.title = title;
        this.victimByAge = victimByAge;
        this.goal = goal;
        this.faults = faults;
    }

    private static String alone(String victim) {
        var others = List.of("A", "B", "C").stream()
                .filter(name -> !name.equals(victim))
                .toList();
        return victim + " | " + String.join(" ", others);
    }

    String title() {
        return title;
    }

    /** Returns the longest acceptable waiting time of a request. */
    Duration goal() {
        return goal;
    }

    /** Returns the position of the affected node by age, with 0 for the oldest. */
    int victimByAge() {
        return victimByAge;
    }

    List<Fault> of(String victim) {
        return faults.apply(victim);
    }

    /** Returns the requirements that this machine does not meet, or an empty string if it meets all. */
    String missing() {
        return of("A").stream()
                .map(fault -> fault.needs().missing())
                .filter(missing -> !missing.isEmpty())
                .findFirst()
                .orElse("");
    }
}
