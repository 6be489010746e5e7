/**
 * Limits concurrent requests and request rates. Start with {@link dev.parvi.http.admission.Admission}.
 *
 * <p>A node that accepts everything answers everything late. At most {@code requests-max} requests run at once. Below that, the
 * limit follows latency: it falls by a tenth when more than a tenth of the responses of 100 ms are slower than {@code latency-target}, and
 * otherwise grows by its square root. Excess requests wait up to {@code queue-wait}, newest first, and then get a 503: under lasting overload a
 * first-in-first-out queue serves every client late, and refusing at once only makes clients send the next request. A request that retries
 * because its entity moves releases its permit meanwhile. Lookups in the store hold a permit but do not count for latency.
 *
 * <p>Callers take turns in the queue. But clients behind one address cannot be told apart, so pages and lists also have a limit of their own.
 */
@NullMarked
package dev.parvi.http.admission;

import org.jspecify.annotations.NullMarked;
