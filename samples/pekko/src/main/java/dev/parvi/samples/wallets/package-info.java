/** Wallets before and after their move from Pekko, and the mapping between them. */
@NullMarked
package dev.parvi.samples.wallets;

import org.jspecify.annotations.NullMarked;
