/**
 * Finds or founds the cluster of a node, and makes sure that there is only one.
 *
 * <p>Nodes with the same data folder find each other there. The process of each node locks its entry, and {@code MemberDirectory} uses this
 * lock as proof that the process exists. {@code FounderDecider} ensures that only one cluster is founded in a folder, and {@code
 * RosterDecider} in a store. Pekko's split-brain resolver handles the cases that they cannot prove.
 *
 * <p>Pekko's bootstrap waits until the contact points are stable, which is slow, and wrong if a node starts later. In a folder, a node
 * founds a cluster if it holds the founder's lock and has then had two answers from every node that was alive; the first answer may predate
 * the lock. Over a network, the lowest address does so when a majority has answered and the records have not changed for five seconds.
 * Waiting for all would let one missing node prevent a start. Nodes meet by address, because the JVM caches names and a replaced pod has a
 * new address. Both ways only select the node that tries to take over the roster.
 */
@NullMarked
package dev.parvi.runtime.cluster;

import org.jspecify.annotations.NullMarked;
