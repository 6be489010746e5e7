/** Wallets of a Pekko application that takes snapshots and deletes events, and the tests of their move. */
@NullMarked
package dev.parvi.samples.wallets;

import org.jspecify.annotations.NullMarked;
