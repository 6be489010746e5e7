/** The application under test, the systems around it, and the result of a run. Not for applications. */
@NullMarked
package dev.parvi.testkit.simulation.application;

import org.jspecify.annotations.NullMarked;
