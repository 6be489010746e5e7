package dev.parvi.persistence;

import dev.parvi.protobuf.Risk;
import java.time.Duration;
import java.util.Locale;

/** The conditions of the guarantees that a running cluster tests. Operators accept a risk by its {@link #text}, so the names must not change. */
public enum RiskKind {
    UNSYNCED_COMMITS,
    SINGLE_COPY,
    OLD_POSTGRES,
    NO_REPAIR,
    CHANGED_RING,
    SERVER_DOWN,
    PAXOS,
    GUARDRAILS,
    RESTORED_STORE,
    HELD_FEED,
    NO_BACKUP,
    BACKUP_BEHIND,
    BACKUP_FOLDER,
    BACKUP_DISK,
    CLOCKS,
    OPEN_CLIENT_PORT,
    OPEN_MANAGEMENT_PORT,
    OPEN_CLUSTER_PORT,
    NO_TLS,
    NO_RULE,
    CERTIFICATES,
    FEW_NODES,
    MORE_NODES,
    DIFFERENT_SETTINGS,
    TEMPORARY_SETTINGS,
    PAUSED,
    ABSENT_CONSUMERS,
    SLOW_RETENTION,
    KAFKA_SETTINGS,
    KAFKA_GAP,
    UNCHECKED;

    /** Clocks of nodes and of Cassandra's servers may differ by this much. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(1);

    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public Risk absent(String what) {
        return found(what, "");
    }

    /** @param what has no full stop, unlike the remedy */
    public Risk found(String what, String remedy) {
        return Risk.newBuilder().setName(text()).setWhat(what).setRemedy(remedy).build();
    }

    /** Returns by how much a clock is ahead that was read between two times of this one, or zero if it is within the tolerance. */
    public static long clockErrorMillis(long millis, long beforeMillis, long afterMillis) {
        var error = millis - Math.max(beforeMillis, Math.min(afterMillis, millis));
        return Math.abs(error) > CLOCK_TOLERANCE.toMillis() ? error : 0;
    }
}
