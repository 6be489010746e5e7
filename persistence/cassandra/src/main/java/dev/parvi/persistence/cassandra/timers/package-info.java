/**
 * The timers of consumers. {@code Timers} explains why a late write of a replaced worker loses no timer. Not for applications.
 */
@NullMarked
package dev.parvi.persistence.cassandra.timers;

import org.jspecify.annotations.NullMarked;
