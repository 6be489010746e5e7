/** An application that meets every feature of delivery: rejections, replies without events, timers, deletions and a changed consumer. */
@NullMarked
package dev.parvi.testkit.shop;

import org.jspecify.annotations.NullMarked;
