/** A process: a transfer with an approval and a refund. */
@NullMarked
package dev.parvi.samples.wires;

import org.jspecify.annotations.NullMarked;
