/**
 * Compares the messages of stored events, requests and replies with those of the current {@code .proto} files.
 *
 * <p>The specification of a breaking change is the category {@code WIRE} of <a href="https://buf.build/docs/breaking/rules/">buf</a>, with
 * three differences. Stored events are only read, never written back, so a type may become wider but not narrower. Names matter, because
 * binary data does not show that a number has changed its meaning: an earlier name must be declared. Messages are compared by structure, so
 * those inside of an event may be renamed.
 */
@NullMarked
package dev.parvi.protobuf.schema;

import org.jspecify.annotations.NullMarked;
