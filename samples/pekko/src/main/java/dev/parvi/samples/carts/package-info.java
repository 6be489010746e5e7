/** Shopping carts that move from a Pekko application to Parvi, with their deadlines and without ordering anything twice. */
@NullMarked
package dev.parvi.samples.carts;

import org.jspecify.annotations.NullMarked;
