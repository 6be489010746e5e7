/** The continuous backup, which keeps the blocks of a {@linkplain dev.parvi.core.copy copy} in numbered files, and its restore. Start with {@code Backup}. */
@NullMarked
package dev.parvi.core.backup;

import org.jspecify.annotations.NullMarked;
