/**
 * Computes the one list of conditions that the status, the commands, the console and the metric show.
 *
 * <p>Cases come from four sources: the roster, the positions and indexes in the store, the risks, and what each node can see only by itself, such as
 * its failing tasks. Each node reads all four, so it can name a problem of any other node, including the oldest.
 */
@NullMarked
package dev.parvi.runtime.conditions;

import org.jspecify.annotations.NullMarked;
