/**
 * The requests that read more than one query: histories, lists and live values.
 *
 * <p><b>Lists.</b> {@code GET /account?prefix=al&limit=2} returns ids with their revisions. For the next page, a client sends the value of
 * {@code next} as {@code cursor}, with the same {@code prefix}. The last page has no {@code next}. Any page may be empty, or shorter than
 * {@code limit}, which is 100 by default. Each entity that existed at the first request is listed once. The order depends on the store.
 *
 * <p><b>Events.</b> A page ends after about 4 MiB. If an empty page has {@code "more":true}, the client continues with {@code next}.
 */
@NullMarked
package dev.parvi.http.reads;

import org.jspecify.annotations.NullMarked;
