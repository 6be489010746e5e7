/**
 * Provides access to entities over HTTP.
 *
 * <p>Start with {@link dev.parvi.http.RequestHandler}. It looks up each path in {@link dev.parvi.http.routes.Routes}, a tree that is built from
 * the protobuf descriptors at startup. {@link dev.parvi.http.calls.EntityCalls} processes commands and queries. Their headers are parsed into a
 * {@link dev.parvi.http.exchange.RequestHead}. {@link dev.parvi.http.calls.RequestMessages} builds the request message from the body or the query
 * parameters, with the {@link dev.parvi.http.json.Codecs}. {@link dev.parvi.http.calls.RetryingAsk} sends the command through the
 * {@code EntityClient} until the outcome is definite or the deadline has passed, always with the same idempotency key.
 * {@link dev.parvi.http.responses.Answers} converts the outcome to a response.
 *
 * <p>Every fault of a request is a {@link dev.parvi.http.exchange.HttpProblem}. The parsing code throws it as a {@link dev.parvi.http.exchange.Refusal}, an
 * exception without a stack trace. A valid request throws no exception, starts no stream and sets no timer here: a body that arrives together
 * with the headers is read in place, and one sweep checks all deadlines.
 *
 * <p>{@link dev.parvi.http.reads.Lookups} reads histories, outcomes and lists from the store, without an entity. A path that does not start with
 * the name of an entity type may belong to one of the {@link dev.parvi.http.openapi.Pages} that describe this API.
 *
 * <p>Every response, including problems, passes the {@link dev.parvi.http.responses.ResponseFilter}.
 *
 * <p>This package does not depend on the cluster.
 */
@NullMarked
package dev.parvi.http;

import org.jspecify.annotations.NullMarked;
