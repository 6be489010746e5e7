/**
 * Finds or founds the cluster of a node, and makes sure that there is only one. It also runs the {@linkplain dev.parvi.core.membership rules of
 * membership}: {@code NodeMembership} gives the roster its thread, clocks and messages, and {@code FailureWatch} feeds the failure detector.
 *
 * <p>Nodes with the same data folder find each other there. The process of each node locks its entry, and {@code MemberDirectory} uses this
 * lock as proof that the process exists. {@code FounderDecider} ensures that only one cluster is founded in a folder, and {@code
 * RosterDecider} in a store.
 *
 * <p>Pekko's bootstrap waits until the contact points are stable, which is slow, and wrong if a node starts later. In a folder, a node
 * founds a cluster if it holds the founder's lock and has then had two answers from every node that was alive; the first answer may predate
 * the lock. Over a network, the lowest address does so when a majority has answered and the records have not changed for five seconds.
 * Waiting for all would let one missing node prevent a start. Nodes meet by address, because the JVM caches names and a replaced pod has a
 * new address. Both ways only select the node that tries to take over the roster.
 *
 * <h2>One cluster has one store</h2>
 *
 * <p>Names, URLs and stored ids cannot show that two nodes use the same store: a store has many URLs, and a clone has the same contents. Only a
 * write that the other side reads can. Both sides use the roster for this:
 *
 * <ul>
 *   <li>A new node never joins the addresses that a contact point returns. It challenges its roster, and joins the listed nodes when one has answered
 *       ({@code RosterDecider}). Contact points in other clusters count as absent. A founder serves only when its roster lists the majority that it
 *       has relied on.
 *   <li>Members give shards, workers and answers only to nodes in their roster ({@code ListedMembers}), and remove a node that does not get there
 *       ({@code NewcomerCheck}). This stops a node that has followed its roster to the address of a lost member that another cluster has reused.
 * </ul>
 *
 * <p>A cluster that uses another store is <i>foreign</i>. If a starting node finds a foreign cluster, but a majority of the contact points is in no
 * cluster, that majority founds its own cluster. Without such a majority, or if the foreign cluster is in its data folder, the node never becomes
 * ready, and exits with code 4 after {@code formation.give-up-after}. The same happens if the nodes that it needs for a majority use other stores.
 *
 * <p>These rules cannot recognize a wrong store URL that a majority of the nodes shares: these nodes form a separate cluster on the wrong store. If
 * {@code formation.required-contact-points} is lowered, that many nodes suffice. The rules also apply to {@code pekko.cluster.seed-nodes}, except
 * that the first seed node does not wait for a majority ({@code SeedNodes}).
 *
 * <h2>A rolling update spans one release</h2>
 *
 * <p>{@code OldReleases} compares the numbers that members announce. A new node checks the members before it serves, and members check each node
 * that joins. Pekko's check of the configuration at a join cannot do this: a node without a number sends nothing there about its release.
 */
@NullMarked
package dev.parvi.runtime.cluster;

import org.jspecify.annotations.NullMarked;
