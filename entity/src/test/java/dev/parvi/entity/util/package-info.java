@NullMarked
package dev.parvi.entity.util;

import org.jspecify.annotations.NullMarked;
