/** Virtual time, random numbers, threads and the faults of messages. Not for applications. */
@NullMarked
package dev.parvi.testkit.simulation.loop;

import org.jspecify.annotations.NullMarked;
