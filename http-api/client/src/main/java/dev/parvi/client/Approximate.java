package dev.parvi.client;

/**
 * The reply to a query that accepts an {@linkplain Query#atLeast outdated one}.
 *
 * @param mayBeOutdated whether it may lack commands that were acknowledged before the query began
 */
public record Approximate<R>(R reply, boolean mayBeOutdated) {}
