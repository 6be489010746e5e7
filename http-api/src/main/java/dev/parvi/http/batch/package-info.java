/**
 * Batches. A batch is only an envelope: {@code Batches} takes it apart, and each call takes the path of a single request through
 * {@link dev.parvi.http.calls.EntityCalls}. Its response becomes one outcome in the stream.
 *
 * <p><b>Outcomes</b> are sent as they arrive, one on each line, so a slow or failing entity delays no other. {@code batch.proto} describes their
 * fields. With {@code Content-Type: application/protobuf}, the bodies are the messages of that file.
 *
 * <p><b>Paths as names.</b> A client that has only paths can give {@code rpc} as a method and the template of a standard path, such as
 * {@code GET /account/{id}}. Custom paths and {@code Run} get 404 in this form. The outcome of a {@code GET} has {@code cacheControl}, unless its
 * value is {@code no-store}.
 *
 * <p><b>Limits.</b> The body has the size limit of any request. If it is too large or malformed, no call runs. Each call counts towards the rates and
 * limits of the node. A call whose time in the queue ends is queued again if other calls of its batch were served meanwhile. {@code Run} only starts
 * its process, and has the status 202 while the process runs. Lists, streams and gRPC have no batches.
 */
@NullMarked
package dev.parvi.http.batch;

import org.jspecify.annotations.NullMarked;
