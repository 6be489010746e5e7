/** One node without faults for the other tests, and the parts that simulated nodes share with it. Not for applications. */
@NullMarked
package dev.parvi.testkit.simulation.memory;

import org.jspecify.annotations.NullMarked;
