/**
 * Limits connections, concurrent requests and request rates. Start with {@link dev.parvi.http.admission.Listener}, then {@code
 * Connection} and {@link dev.parvi.http.admission.Admission}.
 *
 * <p><b>Connections.</b> Pekko HTTP stops accepting when {@code max-connections} are open, has no time limit for a request head, and renews
 * its idle timeout with every byte: a few thousand clients that send a header byte by byte are an outage. The listener therefore accepts
 * connections by itself, puts Pekko's {@code serverLayer} on each, and adds one stage below it that records which side has to act and
 * since when. Bytes do not renew that time. At the limit, connections whose client is late are closed first, the longest
 * first, then idle ones; a client that waits for the node is never cut off. After the last response the sending half is closed and
 * the rest of the request is read for up to five seconds, so that a client can read a 413. HTTP/2 stays off: rapid resets are not tested.
 *
 * <p><b>Requests.</b> A node that accepts everything answers everything late. At most {@code requests-max} requests run at once. Below that, the
 * limit follows latency: it falls by a tenth when more than a tenth of the responses of 100 ms are slower than {@code latency-target}, and
 * otherwise grows by its square root. Excess requests wait up to {@code queue-wait}, newest first, and then get a 503: under lasting overload a
 * first-in-first-out queue serves every client late, and refusing at once only makes clients send the next request. A request that retries
 * because its entity moves releases its permit meanwhile. Lookups in the store hold a permit but do not count for latency.
 */
@NullMarked
package dev.parvi.http.admission;

import org.jspecify.annotations.NullMarked;
