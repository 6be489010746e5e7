/**
 * All metrics of a node, recorded through Kamon's API and exposed to Prometheus.
 *
 * <p>Every metric is defined in this package, with its name, unit and labels, and a test compares them with {@code docs/reference/metrics.md}. Label values
 * come from entity types, methods and enumerations, never from ids, so the number of series does not grow with the number of entities. {@link
 * dev.parvi.metrics.RequestMetrics} records what clients see, {@link dev.parvi.metrics.EntityMetrics} the stages of a command, {@link
 * dev.parvi.metrics.StoreMetrics} the store. {@link dev.parvi.metrics.NodeMetrics} and {@code JvmMetrics} are sampled every few seconds. {@link
 * dev.parvi.metrics.MetricsPage} renders the page.
 *
 * <p>Kamon's agent is optional: it adds metrics of actors and dispatchers at a noticeable cost of processor time.
 */
@NullMarked
package dev.parvi.metrics;

import org.jspecify.annotations.NullMarked;
