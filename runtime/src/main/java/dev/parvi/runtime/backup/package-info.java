/** The continuous backup that a node writes. */
@NullMarked
package dev.parvi.runtime.backup;

import org.jspecify.annotations.NullMarked;
