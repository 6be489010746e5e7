/**
 * The HTTP server for operators. {@link dev.parvi.runtime.management.ManagementServer} binds the port and passes each {@link
 * dev.parvi.runtime.management.Request} to the handler of its route. {@link dev.parvi.runtime.management.OriginGuard} refuses requests from
 * pages of other origins.
 */
@NullMarked
package dev.parvi.runtime.management;

import org.jspecify.annotations.NullMarked;
