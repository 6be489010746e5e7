/**
 * Runs the real store on a simulated ring, under a seeded scheduler. The seam is the statement: {@code RingSession} takes the place of the driver,
 * and {@code RingStores} passes in the clock and the scheduler.
 *
 * <ul>
 *   <li><b>The ring.</b> {@code StatementKind} and {@code RingRequest} read a statement. {@code SimulatedRing} executes it on each {@code Replica},
 *       with {@code RingRead} and {@code Paxos}, under {@code RingFaults}.
 *   <li><b>The store alone.</b> A {@code StoreRun} lets each {@code StoreUser} call its store at random. The {@code Ledger} and each {@code
 *       CheckingReader} judge by the results of these calls. Its seeds are fast, and aim at appends and the feed.
 *   <li><b>Applications.</b> {@code RingDisk} puts the store beneath the testkit's simulation.
 * </ul>
 *
 * <p><b>The model</b> has up to six servers, which stop, are cut off, join, leave or are replaced. Writes reach a replica late or never, and the answers
 * to conditional writes get lost. It has quorum reads, tombstones, hints and repairs. The number of replicas changes, but never by several at once while
 * two nodes write to one entity, because Cassandra itself can then lose an event. An operation must succeed whenever the replicas that it needs are up
 * and have all their data. {@code SameAnswersIT} compares the model with a real server.
 *
 * <p><b>Not modelled:</b> all servers learn at once that the ring has changed or a server has stopped. There is no second datacenter, no wrong server
 * clock, no schema change, and no limit on tombstones or sizes. The tests do not cover growing indexes, and restore backups only into the in-memory store.
 */
package dev.parvi.persistence.cassandra.simulation;
