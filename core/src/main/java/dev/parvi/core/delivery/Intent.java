package dev.parvi.core.delivery;

import dev.parvi.protobuf.PlannedStep;
import org.jspecify.annotations.Nullable;

/**
 * A command or step that must be recorded before it takes effect, or in the same transaction.
 *
 * @param answersBefore the number of answers to queries and lists on which it may depend
 * @param description names it for an operator
 * @param carrier null if the record must be stored first
 */
record Intent(PlannedStep action, int answersBefore, String description, ActionLog.@Nullable Carrier carrier) {}
