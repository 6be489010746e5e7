/**
 * Connects the store to Pekko Persistence. {@link dev.parvi.persistence.pekko.EventStoreExtension} holds the store of an actor system, which
 * {@code JournalPlugin} and {@code SnapshotStorePlugin} use.
 */
@NullMarked
package dev.parvi.persistence.pekko;

import org.jspecify.annotations.NullMarked;
