/** Finds the target of a path. Start with {@code Routes}. */
@NullMarked
package dev.parvi.http.routes;

import org.jspecify.annotations.NullMarked;
