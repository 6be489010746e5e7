/**
 * Describes the HTTP interface of entities in OpenAPI 3.1, and serves the document and an explorer.
 *
 * <p>Start with {@link dev.parvi.http.openapi.OpenApi}, which writes a path for each method of each type. Messages become schemas in {@link
 * dev.parvi.http.openapi.Schemas}; {@link dev.parvi.http.openapi.Components} holds what operations share; {@link
 * dev.parvi.http.openapi.Pages} keeps the pages that the HTTP server serves.
 *
 * <p>Limits, headers and problems of the HTTP server are passed in as an {@link dev.parvi.http.openapi.HttpContract}, and the tests of the
 * server compare its responses with the document, so neither can change alone. Descriptions are the comments of the {@code .proto} file: protoc
 * drops them from generated code, so the code generator writes them into the entity class.
 *
 * <p>A message that histories can contain has a second schema with the suffix {@code -public}: without private fields, without request
 * rules, and with required fields. It exists even where it equals the first one, so that a new option in a {@code .proto} file does not
 * rename classes of generated clients.
 *
 * <p>The explorer is Swagger UI from its jar, under a content security policy that allows scripts and connections of this node only: it works
 * without internet access and sends no data to third parties.
 *
 * <p>An operation id is the type and the rpc, as in {@code account_deposit}. The {@code POST} of a query adds {@code _post}, and additional paths add
 * {@code _2}, {@code _3} and so on. Schemas have the names of their messages. {@code x-parvi-id} marks the path parameter that is the entity's id.
 */
@NullMarked
package dev.parvi.http.openapi;

import org.jspecify.annotations.NullMarked;
