package dev.parvi.persistence;

import dev.parvi.protobuf.Risk;
import java.time.Duration;
import java.util.Locale;

/** The conditions of the guarantees that a running cluster tests. Operators accept a risk by its {@link #text}, so the names must not change. */
public enum RiskKind {
    UNSYNCED_COMMITS(
            "the store is in memory; SQLite is on a network file system or `tmpfs`; PostgreSQL has `fsync` or `full_page_writes` off, or an unlogged table of Parvi; Cassandra has a `periodic` commit log, or no `durable_writes`"),
    SINGLE_COPY(
            "the store is SQLite, or Cassandra with fewer than three replicas or servers. PostgreSQL's commits [wait](../storage.md#failover) for no standby, for only some standbys, or for a receiver that cannot be promoted. Also reported for a day after the node has seen PostgreSQL stop waiting for its standby"),
    OLD_POSTGRES("the release of PostgreSQL [may ignore its standby](../storage.md#failover)"),
    NO_REPAIR(
            "a token range has had no repair of all tables and replicas within `gc_grace_seconds`, so deleted data can return. Cassandra keeps these records for only 30 days. Also reported if a table has no read repair"),
    CHANGED_RING(
            "ranges in Cassandra have [moved to other replicas](../cassandra.md#changing-the-ring), and are not repaired yet"),
    SERVER_DOWN("the node has no connection to a server of Cassandra in its datacenter"),
    PAXOS("a server of Cassandra has a wrong or unknown `paxos_variant`"),
    GUARDRAILS("a [guardrail](../cassandra.md#guardrails) refuses a statement"),
    RESTORED_STORE(
            "the store has [lost an acknowledged event](../restore.md#a-loss-under-running-nodes), and the nodes have started a generation"),
    HELD_FEED("a [transaction](../storage.md#other-programs) in PostgreSQL holds up the change feed"),
    NO_BACKUP("the store knows no [backup](../backup.md)"),
    BACKUP_BEHIND("a backup or standby is more than five minutes behind, or has no moment that can be restored"),
    BACKUP_FOLDER("nodes see different backups"),
    BACKUP_DISK("the backup is on the disk of the SQLite file"),
    CLOCKS("the clocks of nodes, or of Cassandra's servers, differ by more than a second"),
    OPEN_CLIENT_PORT(
            "the port is on the network, and needs no sign-in, or takes [the header of a proxy](../security.md#tokens) from any address"),
    OPEN_MANAGEMENT_PORT(
            "the port is on the network, and needs no sign-in, or takes [the header of a proxy](../security.md#tokens) from any address"),
    OPEN_CLUSTER_PORT("the cluster port has no TLS"),
    NO_TLS("a port on the network takes tokens without TLS"),
    NO_RULE("clients sign in, and an rpc has no [rule](../security.md#rules)"),
    CERTIFICATES("a certificate is not valid, or is due for renewal"),
    FEW_NODES("the cluster has fewer than three nodes"),
    MORE_NODES(
            "the cluster has more nodes than `parvi.node.formation` says. A minority can then mistake itself for the majority, and give outdated answers while it cannot reach the store"),
    DIFFERENT_SETTINGS(
            "nodes differ in sign-in, webhooks, Kafka's topics, the limit of bodies, the number of workers, `acceptable-pause`, or accepted risks"),
    TEMPORARY_SETTINGS("`shortened-keep` or `accepted-changes` is set"),
    PAUSED(
            "a restored store waits for [`parvi store resume`](../restore.md#the-pause), or no node runs [consumers](../consumers.md#pause)"),
    ABSENT_CONSUMERS(
            "the store knows a consumer or a type of process that [no node runs](../changing-entities.md#consumers), as after a rollback"),
    SLOW_RETENTION("[removing the old data](../retention.md) of a type takes longer than the data should be kept"),
    KAFKA_SETTINGS(
            "a [setting](../kafka.md#connection) can reorder, drop or repeat records, or dead letters lead back to their topic"),
    KAFKA_GAP("a topic has had a [gap](../kafka.md#gaps) within a day"),
    UNCHECKED(
            "a node or the store has not answered, or denies access. On Cassandra, the checks need [grants](../cassandra.md#keyspace-and-role)");

    /** Clocks of nodes and of Cassandra's servers may differ by this much. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(1);

    private final String meaning;

    RiskKind(String meaning) {
        this.meaning = meaning;
    }

    /** Returns when the risk is reported, as a clause in Markdown for the reference. */
    public String meaning() {
        return meaning;
    }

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
