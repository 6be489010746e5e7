package dev.parvi.testkit.simulation.application;

import dev.parvi.protobuf.EventRecord;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The result of a run.
 *
 * @param events by the id with the type; purged events are included
 * @param resolved the entities with an event that the operator has forced or skipped, or whose consumer is gone
 * @param isStored tests whether a text is anywhere in the store
 */
public record SimulatedRun(Map<String, List<EventRecord>> events, Set<String> resolved, Predicate<String> isStored) {}
