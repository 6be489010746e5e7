/** The stored form of scheduled commands, and the times of those that recur. */
@NullMarked
package dev.parvi.core.timers;

import org.jspecify.annotations.NullMarked;
