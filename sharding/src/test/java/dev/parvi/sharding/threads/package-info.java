@NullMarked
package dev.parvi.sharding.threads;

import org.jspecify.annotations.NullMarked;
