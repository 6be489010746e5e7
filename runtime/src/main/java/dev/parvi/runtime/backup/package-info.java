/** The continuous backup that a node writes, and what a node does with a store that is not a primary. */
@NullMarked
package dev.parvi.runtime.backup;

import org.jspecify.annotations.NullMarked;
