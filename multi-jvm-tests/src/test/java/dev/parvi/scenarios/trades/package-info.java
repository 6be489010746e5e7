/** An application that runs on release 4 too, so it uses only the API of that release. */
@NullMarked
package dev.parvi.scenarios.trades;

import org.jspecify.annotations.NullMarked;
