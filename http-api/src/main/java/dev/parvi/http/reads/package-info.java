/** The requests that read more than one query: histories, lists and live values. */
@NullMarked
package dev.parvi.http.reads;

import org.jspecify.annotations.NullMarked;
