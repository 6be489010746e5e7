package dev.parvi.core.lists;

import com.google.protobuf.ByteString;

/**
 * A range of keys in an index.
 *
 * @param prefix the values that all keys of the range have. Lists are sorted by what follows
 * @param from the first possible key
 * @param to the key after the last possible one
 */
public record ListRange(ByteString prefix, ByteString from, ByteString to) {}
