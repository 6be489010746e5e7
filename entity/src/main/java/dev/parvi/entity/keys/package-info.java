/** The keys of webhooks. Not for applications. */
@NullMarked
package dev.parvi.entity.keys;

import org.jspecify.annotations.NullMarked;
