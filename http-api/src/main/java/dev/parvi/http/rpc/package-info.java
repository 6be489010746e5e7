/**
 * The parts of Connect, gRPC-Web and gRPC that need no request: envelopes, reflection and the files of a service.
 *
 * <p><b>Calls.</b> The deadline of a command or query is at most {@code parvi.http.request-timeout-max}. Requests may be compressed with gzip, and
 * the size limit for bodies applies to the uncompressed message.
 *
 * <p><b>Errors.</b> The details of each error contain a {@code google.rpc.ErrorInfo}, whose reason names the problem, such as {@code KEY_EXPIRED}.
 * They also contain a {@code BadRequest} if fields are invalid. Client libraries report a broken connection as {@code UNAVAILABLE} without these
 * details. A stopping node can break a connection too: over HTTP/2, it closes five seconds after it has sent the last response, even if the client
 * has not read it.
 *
 * <p><b>Live values.</b> {@code parvi.v1.Live/Watch} takes HTTP paths, such as {@code /account/alice}, and streams their values as JSON. Messages
 * without fields are heartbeats. If the stream ends with {@code UNAVAILABLE}, the client calls {@code Watch} again. A deadline also ends the stream,
 * but deadlines of more than a day are ignored.
 *
 * <p><b>The gRPC port</b> serves only HTTP/2, with these rules:
 *
 * <ul>
 *   <li>{@code grpc.health.v1.Health/Check} reports the same as {@code /ready}, and needs no sign-in.
 *   <li>Reflection, which grpcurl uses, needs sign-in, because it shows the access rules and the names of private fields.
 *   <li>A call fails with {@code RESOURCE_EXHAUSTED} if its headers exceed {@code parvi.http.headers-max} or {@code header-bytes-max}, or together
 *       exceed four times {@code header-bytes-max}. So does a call with a header name of more than 64 characters.
 *   <li>A connection carries up to 256 calls at a time.
 *   <li>A node closes the connection if the client breaks the HTTP/2 framing, sends more than 1 MB of headers in a call, reads a response too slowly,
 *       or cancels more than 1,000 calls in a second.
 * </ul>
 */
@NullMarked
package dev.parvi.http.rpc;

import org.jspecify.annotations.NullMarked;
