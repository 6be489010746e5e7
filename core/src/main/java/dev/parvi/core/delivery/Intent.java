package dev.parvi.core.delivery;

import dev.parvi.protobuf.PlannedStep;

/**
 * A command or step that must be recorded before it takes effect.
 *
 * @param answersBefore the number of answers to queries and lists on which it may depend
 * @param description names it for an operator
 */
record Intent(PlannedStep step, int answersBefore, String description) {}
