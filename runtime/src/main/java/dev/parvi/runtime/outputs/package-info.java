/**
 * Consumers that the settings declare, and that send the public events of a type to another system.
 *
 * <p><b>Names.</b> If an event, a field, the event message or the package is renamed, an existing output keeps the old names in the CloudEvent's type
 * and in JSON. To publish the new names, give the output a new {@code name}, which makes it start over. Two changes do rename what an existing output
 * publishes, and can break its readers: a new {@code json_name}, and a rename inside a {@code google.protobuf.Any}.
 *
 * <p><b>Requests of webhooks.</b> The headers {@code webhook-id} and {@code Idempotency-Key} have the same key for each delivery of an event, even if
 * the command is repeated after a restore. The {@code id} in the body can change in that case. A request has {@code traceparent} if its event has a
 * trace. A response that pauses or stops a webhook affects only the node that got it, and {@code parvi check} reports such nodes.
 *
 * <p><b>Commands of a receiver.</b> For a key that begins with a {@code webhook-id}, the entity stores the first outcome, even a rejection:
 *
 * <ul>
 *   <li>A receiver should sign in, so that other callers cannot block its command by using its key. If another principal has already executed the
 *       same request with that key, each delivery gets {@code key-reused}. An operator must then check that the command has had its effect, and skip
 *       the event.
 *   <li>A 412 is stored too, so the next attempt with {@code If-Match} needs a new key. Number the attempts, as in {@code -fee-1} and {@code -fee-2},
 *       and start at 1 in each delivery.
 *   <li>Any caller who may send a command can imitate a {@code webhook-id} in its key. That caller's rejected commands then take up storage too.
 * </ul>
 *
 * <p><b>Expired keys.</b> The problem {@code key-expired} is not a rejection, so the receiver must fail. An operator must then check the entity, send
 * any missing commands, and skip the event. Over Connect and gRPC, only the error's details distinguish this problem from a rejection. It has two
 * causes:
 *
 * <ul>
 *   <li>Retention, an erasure, expiry or deletion has removed the reply. The command was executed, as {@code detail} says. A stored rejection does
 *       not expire in this way: it is repeated without its text.
 *   <li>The key does not begin with {@code parvi-webhook-0-}, and retention has removed the outcome of a command for this or a later event. If the
 *       event was delivered later than the retention time {@code keep}, the command may never have been executed.
 * </ul>
 */
@NullMarked
package dev.parvi.runtime.outputs;

import org.jspecify.annotations.NullMarked;
