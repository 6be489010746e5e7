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
 *
 * <p><b>Callers.</b> A caller is a principal, or else an address. A full queue makes room for a caller who has at least two places fewer than
 * another. One caller gets at most eight ninths of the places for requests that wait for a change, and of the memory for replies that are being
 * built.
 *
 * <p><b>Further limits</b> apply to large responses:
 *
 * <ul>
 *   <li>A node reads 16 pages of events or entities at once for each processor, if the heap has 16 MiB for each page. A list with replies counts as
 *       four pages. Further pages wait up to ten times {@code queue-wait}, and then get 503 {@code overloaded}. Commands and queries do not wait for
 *       pages.
 *   <li>Long replies that are being built take at most a quarter of {@code answers-bytes-max}. A further call is repeated until its timeout.
 *   <li>Lists with replies that are being built take at most half of {@code answers-bytes-max}. A further list gets 503 {@code not-serving} at once.
 *       If its replies alone exceed {@code answers-bytes-max}, it gets 400, and needs a lower {@code limit}.
 *   <li>Long parts of event streams that their connections have not taken use at most half of {@code answers-bytes-max}. A further stream ends, and
 *       its client reconnects.
 * </ul>
 *
 * <p><b>Memory</b> has these upper bounds, in addition to the entities and {@code parvi.persistence.queue-bytes-max}:
 *
 * <ul>
 *   <li>Each connection takes 50 KiB, and 128 KiB in the kernel. The buffers of TLS add 90 KiB, and up to 300 KiB while data waits in them.
 *   <li>Request bodies take {@code bodies-bytes-max + 16 KiB * (requests-max + queue-max)}. Each connection that is sending a body adds 16 KiB, or
 *       one chunk of up to 4/3 of {@code body-bytes-max}.
 *   <li>Unread responses take {@code answers-bytes-max}. Long replies, lists and streams add the shares of it that are listed above. Batches add
 *       another half.
 *   <li>Each replay and each page that is being read takes about 10 MiB, and a list with replies adds 16 replies. Streams of events read 8 pages at
 *       once, and live lists another 8.
 *   <li>Each of the three rate limits takes 100 bytes for each of {@code rates.entries-max}.
 * </ul>
 *
 * <p><b>Monitoring.</b> In {@code GET /status} of the management port, {@code clients} counts refusals and disconnections by reason. Its
 * {@code requests-limit} is the current limit. A value well below {@code requests-max} means that the store or the processor is slow.
 */
@NullMarked
package dev.parvi.http.admission;

import org.jspecify.annotations.NullMarked;
