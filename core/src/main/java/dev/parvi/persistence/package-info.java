/**
 * Makes entities durable: the contract of the fenced event store, and the format of its records.
 *
 * <p>Start with {@link dev.parvi.persistence.EventStore}, which is the whole contract. An append contains the head that its writer expects.
 * The store compares it with the actual head in the transaction that writes. A previous owner therefore cannot store anything, and never
 * gets an acknowledgement. No other component is relied on to prevent two owners from writing.
 *
 * <p>An event that contains the outcome of a command is stored with a hash of the idempotency key, so that the outcome can be found as long
 * as the event exists: {@code EventStoreExtension.outcomes()}.
 *
 * <p>All durable stores are in separate modules and are found through {@link EventStore.Provider}. They share {@link StoreCounters},
 * {@link RecordChecksum} and the conformance suite in this module's tests.
 *
 * <p>{@link EntitySnapshots} selects the snapshots that replay may start from: those made by the current code or by equivalent code.
 */
@NullMarked
package dev.parvi.persistence;

import org.jspecify.annotations.NullMarked;
