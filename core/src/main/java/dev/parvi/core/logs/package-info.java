/** The logs of a store as the rules read and write them. */
@NullMarked
package dev.parvi.core.logs;

import org.jspecify.annotations.NullMarked;
