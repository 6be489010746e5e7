/** Runs the {@linkplain dev.parvi.core.ownership roster of the store} in a node or an import: its thread, its clocks and its messages. */
@NullMarked
package dev.parvi.runtime.membership;

import org.jspecify.annotations.NullMarked;
