/**
 * Validates requests against the protovalidate rules in their {@code .proto} files.
 *
 * <p>Start with {@link dev.parvi.http.validation.Rules}, created once at start, which reports each {@link
 * dev.parvi.http.validation.Violation} of a message. Only requests are validated, never stored events: a rule that becomes stricter must
 * not make an entity's history unreadable.
 *
 * <p>Protovalidate has no time limit for a rule. {@code CelLoopLimit} therefore refuses rules with deeply nested loops at start, and bounds
 * the number of elements that the remaining ones iterate over.
 *
 * <p>This package does not depend on HTTP.
 */
@NullMarked
package dev.parvi.http.validation;

import org.jspecify.annotations.NullMarked;
