/**
 * Finds the target of a path. Start with {@code Routes}.
 *
 * <p><b>Reserved ids.</b> An id is reserved if a path of its entity would equal another path. This applies to {@code events} if the type has
 * {@code GET /{type}/{id}}, and to a fixed segment that wins over the {@code {id}} of a custom path. Clients cannot create such an entity, and get
 * 400 {@code invalid-id}. Application code, Kafka and an import can create it, and it then takes all commands.
 *
 * <p>To read such an entity, a client uses {@code /{type}/events/get}, or names the intended path in a header, as the Java and TypeScript clients do:
 * {@code Parvi-Path: /channel/*}. While an entity {@code events} exists, {@code GET /{type}/events} needs a parameter such as {@code limit}.
 *
 * <p><b>Custom paths</b> follow the rules of {@code google/api/http.proto}, except {@code custom} and {@code google.api.HttpBody}. If a request
 * repeats a field of the path in its body, the values must be equal.
 */
@NullMarked
package dev.parvi.http.routes;

import org.jspecify.annotations.NullMarked;
