/**
 * Reads and writes protobuf messages as JSON, and reads them from query parameters.
 *
 * <p>Start with {@link dev.parvi.http.json.Codecs}, which holds everything that is created once at start. A {@link
 * dev.parvi.http.json.MessageShape} describes one message type. {@code JsonDecoder} and {@code QueryDecoder} fill a message in one strict
 * pass and report the field at fault in an {@link dev.parvi.http.json.UnreadableMessage}. {@code JsonEncoder} writes with Jackson's generator.
 *
 * <p>Protobuf's own {@code JsonFormat} accepts duplicate fields, invalid UTF-8 and half surrogate pairs, seldom names the field, and builds a
 * tree first. It still converts the types with a special JSON form ({@code Timestamp}, {@code Struct}, {@code Any} and others), and the tests
 * compare every result with it.
 *
 * <p>This package does not depend on HTTP.
 *
 * <p>Some values have no JSON form: a {@code Timestamp} or {@code Duration} out of range, NaN in a {@code Value}, and an {@code Any} of an unknown
 * type. A node refuses them even in a binary body. If an entity has stored such a value, JSON responses omit the field. A reply names the omitted
 * field in the header {@code Unreadable-Fields}. An event or a stored outcome names it in the field {@code unreadable}, and an outcome in a batch in
 * {@code unreadableFields}.
 */
@NullMarked
package dev.parvi.http.json;

import org.jspecify.annotations.NullMarked;
