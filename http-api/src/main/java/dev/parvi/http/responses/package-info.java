/**
 * Admits a request, reads its body, and builds and sends its response.
 *
 * <p><b>Caches.</b> Replies to queries have {@code Cache-Control: no-cache}, unless the rpc has the option {@code cache_control}. A cache may keep
 * them, but must revalidate them with {@code If-None-Match}. Lists, events and stored outcomes always have {@code no-cache}. Replies to commands,
 * batches and problems have {@code no-store}.
 *
 * <p>A reply that depends on the time or the caller can change without a new event. A node detects such a query, sends {@code no-store}, and never
 * answers it with 304. The option {@code cache_control} still allows caching of such a query. Its reply to a {@code GET} then has no {@code ETag}, so
 * a client that needs the revision must send the query by {@code POST}.
 */
@NullMarked
package dev.parvi.http.responses;

import org.jspecify.annotations.NullMarked;
