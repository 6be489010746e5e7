/** Processes: functions that run to their end exactly once. Extend the generated class, and make all calls through its {@link dev.parvi.process.ProcessContext}. */
@NullMarked
package dev.parvi.process;

import org.jspecify.annotations.NullMarked;
