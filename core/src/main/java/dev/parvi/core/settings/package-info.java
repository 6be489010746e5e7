/** Defaults of settings that follow from the machine, for all modules of a node. */
@NullMarked
package dev.parvi.core.settings;

import org.jspecify.annotations.NullMarked;
