/** What the command {@code parvi} and the starter in the jar of an application share. Not part of the public API. */
@NullMarked
package dev.parvi.entity.application;

import org.jspecify.annotations.NullMarked;
