/**
 * The simulation that judges processes by the ledger of a provider. Each seed of a {@code Market} runs either a {@code GeneratedRun} and its
 * successors, or {@code Sales}. A generated function writes what it believes about each effect into its {@code Books}, and the {@code Audit} compares
 * these beliefs and the unsettled effects with the ledger of the {@code Provider}.
 *
 * <p>With {@code Operations}, each replay gets a {@code Release} of the function, and operators cancel, retry, force and abandon held processes.
 *
 * <p>An <em>item</em> names one thing that is paid at most once: a charge, or a child process by its id.
 */
@NullMarked
package dev.parvi.testkit.ledger;

import org.jspecify.annotations.NullMarked;
