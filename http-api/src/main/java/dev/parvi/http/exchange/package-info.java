/**
 * The head of a request, the settings of the server, and the problems with which it refuses a request.
 *
 * <p><b>Bodies.</b> A body is read as JSON in UTF-8 if its type is {@code application/json} or {@code text/json}, ends in {@code +json}, is absent,
 * or is the form type that {@code curl -d} sends. It is read as binary protobuf if its type is {@code application/protobuf} or
 * {@code application/x-protobuf}.
 *
 * <p><b>Headers.</b> The headers that Parvi reads must be ASCII, and all others UTF-8. {@code If-Match} takes only one tag. {@code If-Match},
 * {@code If-None-Match} and {@code Min-Revision} also accept the forms of compressing proxies, {@code W/"12"} and {@code "12-gzip"}.
 *
 * <p>A request with {@code Parvi-Placement: ?1} gets a header such as {@code Parvi-Placement: node=3f, owner=c9, shards=128}. It names the answering
 * node and the entity's node, so that a client can send later requests to the owner.
 */
@NullMarked
package dev.parvi.http.exchange;

import org.jspecify.annotations.NullMarked;
