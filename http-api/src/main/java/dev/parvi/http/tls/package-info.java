/**
 * TLS with PEM files that are read again when they change. Start with {@link dev.parvi.http.tls.TlsFolder}.
 *
 * <p>Each connection gets its own {@code SSLEngine}. Connections remain open during a change, and new ones use the new files.
 *
 * <p>If changed files are invalid, the node keeps the previous files and logs the reason.
 *
 * <p>The principal of a client certificate is its most specific common name: {@code ida} for {@code CN=ida,CN=Users,DC=example,DC=org}. When the
 * certificate expires, the client's streams end, and its next request gets a 401.
 */
@NullMarked
package dev.parvi.http.tls;

import org.jspecify.annotations.NullMarked;
