package dev.parvi.testkit.simulation;

/**
 * How the nodes of a seed use their store.
 *
 * @param hasRoster false for nodes of an earlier release
 * @param storeChecksRoster whether a write reads the roster in its transaction, as in SQL. Otherwise the node checks before it, as for Cassandra
 * @param sharesFolder whether nodes can prove that another one has ended
 */
record Deployment(boolean hasRoster, boolean storeChecksRoster, boolean sharesFolder) {
    static Deployment of(Application application, EventLoop loop) {
        return application.surroundings().hasRoster
                ? new Deployment(true, loop.chance(50), loop.chance(50))
                : new Deployment(false, false, false);
    }
}
