/**
 * Streams of events over HTTP. Start with {@link dev.parvi.http.streams.EventStreams}, then read {@code Follower}, which follows one entity
 * for all of its streams on this node.
 *
 * <p><b>Starting at the end.</b> With {@code cursor=now}, a client gets the events of every command that it sends after the stream has opened. On
 * Cassandra, opening takes seconds. To have a cursor before the first message, a client requests {@code GET /{type}/events?cursor=now} once, and
 * opens the stream with its {@code next}.
 *
 * <p><b>Overload.</b> A browser's {@code EventSource} gives up at any status other than 200. An overloaded node therefore answers 200 with an empty
 * stream. Other clients get the real status if they add {@code application/problem+json} to {@code Accept}.
 */
@NullMarked
package dev.parvi.http.streams;

import org.jspecify.annotations.NullMarked;
