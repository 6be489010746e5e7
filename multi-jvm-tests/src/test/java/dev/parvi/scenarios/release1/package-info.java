/** The first release of an application, which runs in one cluster with the second. */
@NullMarked
package dev.parvi.scenarios.release1;

import org.jspecify.annotations.NullMarked;
