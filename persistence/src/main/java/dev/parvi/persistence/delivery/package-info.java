/** Connects the rules of delivery, which know no store, to an {@link dev.parvi.persistence.EventStore}. */
@NullMarked
package dev.parvi.persistence.delivery;

import org.jspecify.annotations.NullMarked;
