/** A reminder that can be replaced and cancelled: the smallest example of a scheduled command. */
@NullMarked
package dev.parvi.samples.reminders;

import org.jspecify.annotations.NullMarked;
