/** The stored form of the results of steps, and the digests of their inputs. Start with {@link dev.parvi.entity.results.ResultValues}. Not for applications. */
@NullMarked
package dev.parvi.entity.results;

import org.jspecify.annotations.NullMarked;
