package dev.parvi.testkit.cluster;

/** What a fault requires of the machine and the cluster. */
public enum Needs {
    /** No requirements. Nodes can be stopped, started and added in every cluster. */
    NODES,
    /** Nodes must be processes that this user may signal. Windows has no signals. */
    PROCESSES,
    /** Root on Linux with {@code iptables}. No requirements if all nodes are in one JVM. */
    NETWORK,
    /** As {@link #NETWORK}, with {@code NFQUEUE} in the kernel and in {@code iptables}. */
    PACKETS,
    /** Root on Linux with CPU control groups, version 1 or 2. */
    CPU,
    /** No requirements of the machine, but the cluster must have its own {@link StoreServer}. */
    STORE,
    /** Root on Linux with {@code nbdfuse}, FUSE and loop devices. The cluster must be started with this requirement. */
    DISK,
    /** Libfaketime. The cluster must be started with this requirement. */
    CLOCK,
    /** As {@link #NETWORK}, with {@code setpriv}, and with PostgreSQL or Cassandra. The cluster must be started with this requirement. */
    STORE_LINKS,
    /** As {@link #PROCESSES}, with {@code bash}. The cluster must be started with this requirement. */
    LOG_PIPES;

    /** Whether such faults work for nodes in one JVM, on any machine. */
    boolean isMetInOneJvm() {
        return this == NODES || this == NETWORK || this == STORE;
    }

    /** Returns what this machine lacks, such as {@code root and iptables}, or an empty string. */
    public String missing() {
        return switch (this) {
            case NODES, STORE -> "";
            case PROCESSES -> System.getProperty("os.name", "").startsWith("Windows") ? "Linux or macOS" : "";
            case NETWORK -> LoopbackNetwork.missing();
            case PACKETS -> LoopbackNetwork.missingForPackets();
            case CPU -> CpuQuota.create().missing();
            case DISK -> DiskMount.missing();
            case CLOCK -> NodeClocks.missing();
            case STORE_LINKS -> StoreLinks.missing();
            case LOG_PIPES -> LogPipes.missing();
        };
    }
}
