/** The stored progress of consumers, as workers, operators, copies and removals read and change it. */
@NullMarked
package dev.parvi.core.positions;

import org.jspecify.annotations.NullMarked;
