/** Walks through all entities of a store: to verify them, to build indexes, or to find the commands that a restore has lost. */
@NullMarked
package dev.parvi.core.inspection;

import org.jspecify.annotations.NullMarked;
