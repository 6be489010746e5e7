/** Subscription billing: a process that lives for years, a provider with limits, and a step that takes minutes. */
@NullMarked
package dev.parvi.samples.billing;

import org.jspecify.annotations.NullMarked;
