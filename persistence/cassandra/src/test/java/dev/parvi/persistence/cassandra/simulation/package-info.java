/**
 * Runs the real store on a simulated ring, under a seeded scheduler. The seam is the statement: {@code RingSession} takes the place of the driver,
 * and {@code RingStores} passes in the clock and the scheduler. The manual's page on the simulation lists what is modelled.
 *
 * <ul>
 *   <li><b>The ring.</b> {@code StatementKind} and {@code RingRequest} read a statement. {@code SimulatedRing} executes it on each {@code Replica},
 *       with {@code RingRead} and {@code Paxos}, under {@code RingFaults}.
 *   <li><b>The store alone.</b> A {@code StoreRun} lets each {@code StoreUser} call its store at random. The {@code Ledger} and each {@code
 *       CheckingReader} judge by the results of these calls. Its seeds are fast, and aim at appends and the feed.
 *   <li><b>Applications.</b> {@code RingDisk} puts the store beneath the testkit's simulation.
 * </ul>
 */
package dev.parvi.persistence.cassandra.simulation;
