/** Two entity types that differ only in their retention. */
@NullMarked
package dev.parvi.bench.meters;

import org.jspecify.annotations.NullMarked;
