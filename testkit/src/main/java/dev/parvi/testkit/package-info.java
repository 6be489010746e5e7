/**
 * Tests entities in milliseconds, without a cluster, a store or a clock. Start with {@link dev.parvi.testkit.EntityScenario}: given events,
 * when a command arrives, then check events, a reply or a rejection, and the state.
 *
 * <pre>{@code
 * EntityScenario.of(new Account())
 *         .given(deposited(100))
 *         .when("Withdraw", WithdrawRequest.newBuilder().setAmount(101).build())
 *         .thenRejected(FAILED_PRECONDITION)
 *         .thenNoEvents();
 * }</pre>
 *
 * <p>A scenario runs commands through the same code as a node, and checks that the entity's code is deterministic: it
 * decides every command twice, and after every command it replays the whole history from the start and from snapshots. Code that reads a
 * clock, uses random numbers or keeps data between calls fails in the test.
 *
 * <p>{@link dev.parvi.testkit.InMemoryEntities} is a client for tests of code that calls entities. {@link dev.parvi.testkit.Simulation} runs entities and
 * consumers under faults.
 */
@NullMarked
package dev.parvi.testkit;

import org.jspecify.annotations.NullMarked;
