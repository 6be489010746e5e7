/** The decisions and events of the entity that stores a process. The package {@code dev.parvi.core.process} has the design. Not for applications. */
@NullMarked
package dev.parvi.process.journal;

import org.jspecify.annotations.NullMarked;
