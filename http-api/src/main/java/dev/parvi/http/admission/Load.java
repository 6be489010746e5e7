package dev.parvi.http.admission;

/** The numbers of open, running and queued requests, and the current limit of running ones. */
public record Load(int requests, int running, int queued, int limit) {}
