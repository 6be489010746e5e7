/**
 * Keeps the entities of a node within its heap.
 *
 * <p>Idle entities are a cache. {@code StateSize} estimates the memory of each, and {@code EntityCache} evicts some as soon as their sum exceeds the
 * {@code HeapShare}. The collector alone would report a full heap too late, because a node can load its whole heap in a second. It only corrects the
 * share, by showing what the rest of the process needs and how wrong the estimates are.
 *
 * <p>Entities that are loading or leaving are not in the cache. {@code LoadGate} bounds their memory, by letting further loads wait.
 *
 * <p>The share is what the rest of the process leaves of half of the heap. It is at least a tenth of the heap, even inside an application that
 * fills the rest. Loads wait while the entities that are loading, or the entities that are leaving, take a tenth of the heap. A request that waits
 * beyond its timeout gets 503 or 504. With the serial or parallel collector, all these are shares of the old generation, which is two thirds of the
 * heap.
 *
 * <p>An entity counts as 3 KB plus the estimate of its state. A load holds the stored form of the state, the state and a copy of it, so one state
 * must fit into the heap several times.
 */
@NullMarked
package dev.parvi.sharding.heap;

import org.jspecify.annotations.NullMarked;
