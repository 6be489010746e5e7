/**
 * Turns a request into a command or query, and repeats it until it has an outcome. Start with {@code EntityCalls}.
 *
 * <p><b>Outdated replies.</b> A reply with {@code Possibly-Outdated: true} may lack later commands, and its entity may even be deleted by now. A node
 * of a standby always adds this header. If that node lacks the revision of {@code Min-Revision}, it waits for the revision until
 * {@code Request-Timeout} is over. Lists ignore {@code Min-Revision}.
 */
@NullMarked
package dev.parvi.http.calls;

import org.jspecify.annotations.NullMarked;
