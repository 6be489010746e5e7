/** An application whose entities remove their events within seconds. */
@NullMarked
package dev.parvi.testkit.purses;

import org.jspecify.annotations.NullMarked;
