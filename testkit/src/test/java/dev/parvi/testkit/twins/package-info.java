/** Entities with memory and alarms. */
@NullMarked
package dev.parvi.testkit.twins;

import org.jspecify.annotations.NullMarked;
