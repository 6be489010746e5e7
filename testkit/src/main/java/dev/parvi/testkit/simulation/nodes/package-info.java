/** The simulated cluster, with its nodes, entities, workers and operator. Not for applications. */
@NullMarked
package dev.parvi.testkit.simulation.nodes;

import org.jspecify.annotations.NullMarked;
