/** The head of a request, the settings of the server, and the problems with which it refuses a request. */
@NullMarked
package dev.parvi.http.exchange;

import org.jspecify.annotations.NullMarked;
