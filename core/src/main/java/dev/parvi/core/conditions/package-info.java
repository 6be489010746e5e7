/** The conditions that a node reports to operators: their declarations, and how the reports of all sources become one list. Not for applications. */
@NullMarked
package dev.parvi.core.conditions;

import org.jspecify.annotations.NullMarked;
