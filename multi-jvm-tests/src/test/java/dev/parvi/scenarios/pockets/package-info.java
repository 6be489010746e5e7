/** An application with retention, expiry and erasure. */
@NullMarked
package dev.parvi.scenarios.pockets;

import org.jspecify.annotations.NullMarked;
