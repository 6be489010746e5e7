/**
 * Lists of entities by fields of their states.
 *
 * <p>An index is a sorted set of {@linkplain dev.parvi.core.lists.ListEntry entries}. The key of an entry contains the values of the
 * indexed fields, encoded so that the order of the bytes is the order of the values. Each list that {@link dev.parvi.core.lists.ListPlan}
 * accepts is therefore one range of keys, or a few, which every store can read quickly.
 */
@NullMarked
package dev.parvi.core.lists;

import org.jspecify.annotations.NullMarked;
