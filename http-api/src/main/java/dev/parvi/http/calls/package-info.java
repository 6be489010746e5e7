/** Turns a request into a command or query, and repeats it until it has an outcome. Start with {@code EntityCalls}. */
@NullMarked
package dev.parvi.http.calls;

import org.jspecify.annotations.NullMarked;
