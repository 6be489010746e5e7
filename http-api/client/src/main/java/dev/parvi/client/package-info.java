/**
 * Calls entities over HTTP from programs outside the cluster, with the JDK's HTTP client and protobuf only.
 *
 * <pre>{@code
 * try (var parvi = ParviClient.connect(URI.create("http://127.0.0.1:8080"))) {
 *     var reply = AccountHttpClient.of(parvi, "alice").deposit(request).send();
 * }
 * }</pre>
 *
 * <p>Start with {@link dev.parvi.client.ParviClient}. Generated methods create a {@link dev.parvi.client.Command} and send nothing: the command has
 * its idempotency key from the beginning, so sending it again is a retry, and the key can be stored before the first attempt.
 *
 * <p>A rejection that follows an attempt without an answer is reported as an unknown outcome, because that attempt may still take effect. An
 * attempt gets half of the remaining time, and the node is given slightly less, so that its own answer arrives before the client gives up.
 *
 * <p>The tasks of a subscriber run one after the other, and bytes are read from the socket only while there is demand. A stream always reconnects,
 * but ends on a gap: a subscriber that resumes at a revision must not miss events that were deleted in between.
 */
@NullMarked
package dev.parvi.client;

import org.jspecify.annotations.NullMarked;
