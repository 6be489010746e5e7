/** Tests of exports and imports. Start with {@code TransferTest}, then read {@code InterruptedTransferTest}. */
@NullMarked
package dev.parvi.core.copy;

import org.jspecify.annotations.NullMarked;
