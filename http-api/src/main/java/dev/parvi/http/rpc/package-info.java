/** The parts of Connect, gRPC-Web and gRPC that need no request: envelopes, reflection and the files of a service. */
@NullMarked
package dev.parvi.http.rpc;

import org.jspecify.annotations.NullMarked;
