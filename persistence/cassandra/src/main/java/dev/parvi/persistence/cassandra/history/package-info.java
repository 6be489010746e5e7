/**
 * Stores the events and snapshots of entities: appends, fencing, reads and deletions. Start with {@code CassandraAppends}. Not for applications.
 *
 * <p>A lightweight transaction for every append would be safe and simple, but costs about ten times as much as a plain insert. Most appends come from
 * the one node that serves the entity. That node therefore takes over the entity with one transaction, and then inserts events <i>plainly</i>, which
 * means without a transaction or a condition. This page explains why two owners still never store the same revision, and why no acknowledged event is
 * lost. {@code WriteProtocolTest} checks the protocol in a model that runs the decisions of
 * {@link dev.parvi.persistence.cassandra.history.PartitionState}, and {@code StoreSimulationTest} runs the whole store on a simulated ring.
 *
 * <h2>Terms</h2>
 *
 * <ul>
 *   <li><b>Partition.</b> A history is a chain of bounded partitions, numbered from 0. The last partition is the <i>tail</i>. All others are
 *       <i>sealed</i>: they take no further events. Static columns contain the start and the end of a partition. They are written with the events, in
 *       one mutation of one partition, which a replica applies completely or not at all.
 *   <li><b>Conditional write.</b> A lightweight transaction on one partition. Its condition is that the columns {@code head}, {@code turn} and
 *       {@code plain} still have the values that were read at SERIAL. A change counts as <i>committed</i> if a conditional write has made it.
 *   <li><b>Term.</b> The number of conditional writes to a partition, in the column {@code turn}. Each of them starts a term.
 *   <li><b>Owner.</b> The store that made the last conditional write. On this page, a <i>store</i> is one open instance of the event store, such as
 *       the instance in one node. A store that is reopened is a different owner.
 *   <li><b>Plain append.</b> An insert by the owner, at a quorum. It also writes the column {@code plain}: the term and the new head.
 *   <li><b>Fence.</b> A row, written at a quorum and addressed to an owner. It names an entity that another store is about to take over.
 * </ul>
 *
 * <h2>Writes</h2>
 *
 * <p><b>An owner appends</b> ({@code CassandraAppends}): it inserts the events and waits for a quorum. It then checks for fences at a
 * quorum, and acknowledges the append only if no fence names the entity. Concurrent appends share one check.
 *
 * <p><b>Another store takes over</b> ({@code ConditionalWrites}) in four steps:
 *
 * <ol>
 *   <li>It reads the tail at SERIAL.
 *   <li>It writes a fence, and waits until a quorum has it.
 *   <li>It reads the events of the last plain append at a quorum. If all of them exist, the append is kept. Otherwise, it is discarded.
 *   <li>It commits the result with a conditional write, which starts a new term. That write sets the head, and writes the kept events again.
 * </ol>
 *
 * <h2>Invariants</h2>
 *
 * <ol>
 *   <li><b>An acknowledged append is kept.</b> Its events were at a quorum before the owner checked for fences. If the owner found none, then no
 *       fence was at a quorum when the check began. A store that takes over therefore reads the tail's events after the insert, and finds them. That
 *       store may have read the state of the tail before the insert, and so not know of the append. But the insert has then changed {@code plain}, so
 *       the store's conditional write fails, and the store starts again.
 *   <li><b>At most one append is undecided.</b> An owner sends the next append only after the previous one was acknowledged ({@code
 *       PerEntityQueue}). A new owner therefore decides about one append at most.
 *   <li><b>Discarded events do not return.</b> The write timestamps of plain appends do not come from a clock. They grow with term and revision, and
 *       are lower than the timestamps of all conditional writes. A mutation of an old term may arrive late, through a hint or a repair. Its lower
 *       timestamp keeps it from replacing newer values, and readers ignore any events that it adds after the head.
 *   <li><b>An owner that finds a fence decides nothing itself.</b> It cannot know whether the other store has kept its append. So it takes over the
 *       entity again, and then reads the events at the revisions of that append. If they are missing, or their writer or bytes differ, the append was
 *       discarded.
 *   <li><b>A store appends only to a history that it owns.</b> It becomes the owner by its own conditional write, before the entity is
 *       served.
 * </ol>
 *
 * <p>Seals, deletions and the first append of a partition are conditional writes. Against another owner they also need a fence, because a
 * condition cannot stop a plain insert that is already in flight.
 *
 * <h2>Removed nodes</h2>
 *
 * <p>Before a write, a node checks that the roster of members still lists it ({@code WritePermit}). A node that is paused after that check may still
 * store one append after its removal, but does not acknowledge it. If the entity has events, the takeover by the next node keeps or discards that
 * append for good. An entity without events has no owner to fence, so the late append can still create the entity after the next node has loaded it.
 * Until its own first append, the next node therefore reads the head again before each answer that stores no events
 * ({@code Sequencer.expectLateAppend}).
 *
 * <h2>Lost responses</h2>
 *
 * <p>A request that timed out may have been executed, or may still be. The store takes over the entity, which settles the outcome, and
 * appends again if the revision is free. Callers get {@code OutcomeUnknown} only if the cluster does not answer for {@code
 * resolve-timeout}. {@code Requests.RequestFailure} lists the failures that prove that nothing was written.
 *
 * <h2>Readers</h2>
 *
 * <p>A reader must not return an event that a takeover later discards. Finding the last plain append at a quorum is not enough: a takeover may have
 * missed the append just before the reader's own read repair copied it to more replicas. That takeover would still discard the append.
 *
 * <p>A store that takes over therefore sets the column {@code taken} before it reads the events in its third step. A reader returns an event of the
 * last plain append only if it has found the event at a quorum, <i>and</i> has afterwards seen that {@code taken} is not set for the term. If
 * {@code taken} is set, the reader waits for the takeover. If the takeover does not finish, the reader takes over the entity itself.
 *
 * <h2>Time</h2>
 *
 * <p>Clocks do not order events, but one duration matters. A fence is written once, and can be lost when a server fails permanently and is
 * replaced. A replacement takes at least 30 seconds, so an owner gives up all its entities if it has not checked for fences for 20 seconds
 * ({@code Fences}). Beyond that, the store relies on {@linkplain dev.parvi.persistence.cassandra.ring reads that find each write at a quorum}, and
 * on commit logs that are synced before an acknowledgement.
 *
 * <h2>The change feed and snapshots</h2>
 *
 * <p>Before an append, {@code Announcements} announces the entity in {@linkplain dev.parvi.persistence.cassandra.epochs an epoch} of the change feed,
 * and {@code LateAppends} announces the append again if its writer has failed. Snapshots are plain writes, because the loss of a snapshot costs only
 * time.
 *
 * <h2>Cost</h2>
 *
 * <p>Most appends need a second write, their announcement. An append therefore costs a server about three times the processor time of a plain insert,
 * and a command waits for two syncs of the commit log. Each write occupies a thread of the server until the commit log is synced. A longer
 * {@code commitlog_sync_group_window} or fewer {@code concurrent_writes} therefore limit the rate of commands, even on a large server.
 */
@NullMarked
package dev.parvi.persistence.cassandra.history;

import org.jspecify.annotations.NullMarked;
