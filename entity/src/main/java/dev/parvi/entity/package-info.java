/**
 * Entities and consumers. Describe an entity in a {@code .proto} file, and extend the generated class with a method for each command and each
 * event:
 *
 * <pre>{@code
 * protected Effect<Balance> withdraw(AccountState state, WithdrawRequest command, CommandContext context) {
 *     if (command.getAmount() > state.getBalance()) return reject(FAILED_PRECONDITION, "balance is too low");
 *     return persist(withdrawn(command.getAmount())).thenReply(Account::balance);
 * }
 *
 * protected AccountState withdrawn(AccountState state, Withdrawn event) {
 *     return state.toBuilder().setBalance(state.getBalance() - event.getAmount()).build();
 * }
 * }</pre>
 *
 * <p>Start with {@link dev.parvi.entity.Entity} and {@link dev.parvi.entity.Effect}. A consumer reacts to stored events, and makes its calls
 * through an {@link dev.parvi.entity.EventContext}.
 *
 * <p>Parvi processes each command in the same steps: return the stored outcome if the idempotency key is known; check that the entity is not
 * deleted; check the expected revision; check the deadline; call the entity's method; apply its events. All of this happens before anything is
 * stored, so an exception in any step changes nothing. The result is a {@link dev.parvi.entity.CommandOutcome}, whose type determines whether a
 * retry makes sense.
 */
@NullMarked
package dev.parvi.entity;

import org.jspecify.annotations.NullMarked;
