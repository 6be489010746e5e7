/** A digital twin: readings in batches, values in memory, and an alarm for silence. */
@NullMarked
package dev.parvi.samples.sensors;

import org.jspecify.annotations.NullMarked;
