/** One delivery of an event: its commands, timers and steps. Start with {@code Delivery}; {@link dev.parvi.core.workers} has the design. */
@NullMarked
package dev.parvi.core.delivery;

import org.jspecify.annotations.NullMarked;
