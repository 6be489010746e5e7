/** A club whose patrons are charged by a provider, appear in a read model, and have their names erased. */
@NullMarked
package dev.parvi.testkit.club;

import org.jspecify.annotations.NullMarked;
