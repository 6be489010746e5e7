/**
 * Projects of users: their template, and the server of {@code parvi dev}. It watches the sources, compiles them, and serves the entities.
 *
 * <p>One module is served. Maven or Gradle builds the modules that it depends on, generates its sources, and reports the class paths and the
 * files to watch. The Java sources of the served module are compiled in this process, unless the build has settings that only the tool can
 * apply. Compiling the other modules here too was rejected, because their resources, contracts and plugins need the tool anyway.
 *
 * <p>A new version of the code gets a new class loader and a new node. Both start in the same JVM, whose code for clusters, stores and HTTP
 * is loaded and compiled by then, so a restart takes less than a second. The client port belongs to {@link
 * dev.parvi.runtime.project.ConnectionForwarder}, which holds new connections while no node runs. Nodes themselves are the same as in
 * production.
 */
@NullMarked
package dev.parvi.runtime.project;

import org.jspecify.annotations.NullMarked;
