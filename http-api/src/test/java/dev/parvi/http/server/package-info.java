@NullMarked
package dev.parvi.http.server;

import org.jspecify.annotations.NullMarked;
