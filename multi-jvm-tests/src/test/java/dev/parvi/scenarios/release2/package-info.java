/** The second release of an application, which runs in one cluster with the first. */
@NullMarked
package dev.parvi.scenarios.release2;

import org.jspecify.annotations.NullMarked;
