/** Consumers that the settings declare, and that send the public events of a type to another system. */
@NullMarked
package dev.parvi.runtime.outputs;

import org.jspecify.annotations.NullMarked;
