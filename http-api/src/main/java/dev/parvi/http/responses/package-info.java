/** Admits a request, reads its body, and builds and sends its response. */
@NullMarked
package dev.parvi.http.responses;

import org.jspecify.annotations.NullMarked;
