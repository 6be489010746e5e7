/**
 * The settings, the session of the driver, and what all topics need to send requests. {@code Requests} sends them and classifies their
 * failures. Not for applications.
 */
@NullMarked
package dev.parvi.persistence.cassandra.connection;

import org.jspecify.annotations.NullMarked;
