/**
 * The indexes of lists and totals. {@code EntryWrites} explains how entries follow their events without a transaction, and {@code ListSlices} how an
 * index grows. Not for applications.
 */
@NullMarked
package dev.parvi.persistence.cassandra.lists;

import org.jspecify.annotations.NullMarked;
