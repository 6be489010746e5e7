/**
 * Keeps the entities of a node within its heap.
 *
 * <p>Idle entities are a cache. {@code StateSize} estimates the memory of each, and {@code EntityCache} evicts some as soon as their sum exceeds the
 * {@code HeapShare}. The collector alone would report a full heap too late, because a node can load its whole heap in a second. It only corrects the
 * share, by showing what the rest of the process needs and how wrong the estimates are.
 *
 * <p>Entities that are loading or leaving are not in the cache. {@code LoadGate} bounds their memory, by letting further loads wait.
 */
@NullMarked
package dev.parvi.sharding.heap;

import org.jspecify.annotations.NullMarked;
