/** Connects the rules of delivery, which know no store, to an {@link dev.parvi.persistence.EventStore}. */
@NullMarked
package dev.parvi.core.store;

import org.jspecify.annotations.NullMarked;
