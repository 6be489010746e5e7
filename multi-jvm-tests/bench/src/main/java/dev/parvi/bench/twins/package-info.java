/** The entity type of the workload for digital twins. */
@NullMarked
package dev.parvi.bench.twins;

import org.jspecify.annotations.NullMarked;
