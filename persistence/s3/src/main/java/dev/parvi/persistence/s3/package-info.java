/**
 * Backups in Amazon S3, or in another server with its API. Start with {@code S3Place}.
 *
 * <p>A backup stays consistent because only one writer can create each numbered file. The header {@code If-None-Match: *} provides this. Some servers
 * accept the header and ignore it, so a writer tests the server before it creates its first file. Readers write nothing.
 */
@NullMarked
package dev.parvi.persistence.s3;

import org.jspecify.annotations.NullMarked;
