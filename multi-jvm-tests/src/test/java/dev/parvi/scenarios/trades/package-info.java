/** An application that runs on the last release too, so it uses only the API of that release. */
@NullMarked
package dev.parvi.scenarios.trades;

import org.jspecify.annotations.NullMarked;
