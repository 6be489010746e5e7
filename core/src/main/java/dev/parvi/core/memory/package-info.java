/** The store {@code memory:}, which keeps nothing after the end of its process. */
@NullMarked
package dev.parvi.core.memory;

import org.jspecify.annotations.NullMarked;
