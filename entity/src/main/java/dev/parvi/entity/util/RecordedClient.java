package dev.parvi.entity.util;

/** Marks the client of a process. Its calls are recorded in their order, so none may be sent from the callback of another. */
public interface RecordedClient {}
