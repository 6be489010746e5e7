package dev.parvi.testkit.harness;

import java.time.Duration;

/**
 * The effects of a fault on clients.
 *
 * @param requests the number of requests that were completed after the fault began
 * @param failed the number of these requests without a status 2xx
 * @param worst the longest waiting time of one of these requests
 * @param gap the longest time that one entity was without a success
 * @param lastFailure the time from the beginning of the fault to the end of the last failed request, or zero
 * @param example the first failed response, or an empty string
 */
public record Waits(long requests, long failed, Duration worst, Duration gap, Duration lastFailure, String example) {}
