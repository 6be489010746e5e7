/** The simulated store, with its requests and its feed. Not for applications. */
@NullMarked
package dev.parvi.testkit.simulation.store;

import org.jspecify.annotations.NullMarked;
