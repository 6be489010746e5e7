/** The checks of the guarantees, and the lines of traces. Not for applications. */
@NullMarked
package dev.parvi.testkit.simulation.checks;

import org.jspecify.annotations.NullMarked;
