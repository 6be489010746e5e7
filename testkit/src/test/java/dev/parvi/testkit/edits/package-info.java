/**
 * The simulation that edits code. A seed generates a {@code Program} with two releases, which the {@code Interpreter} runs as a process. A {@code
 * Rollout} deploys them amid faults on a {@code SerialHost}, and the {@code Oracle} judges the effects.
 */
@NullMarked
package dev.parvi.testkit.edits;

import org.jspecify.annotations.NullMarked;
