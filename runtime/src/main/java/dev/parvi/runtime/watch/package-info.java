/**
 * Detects lost nodes faster than heartbeats can.
 *
 * <p>Heartbeats do not distinguish a lost host from a process that collects garbage: a short timeout removes healthy nodes of a busy machine, a long
 * one makes every lost host an outage. On one machine, {@link dev.parvi.runtime.watch.ProcessCrashDetector} uses the file lock that the operating system
 * releases when a process ends. For other machines, {@link dev.parvi.runtime.watch.TcpFailureDetector} opens connections to their cluster ports, which
 * the kernel accepts even for a paused process:
 *
 * <ul>
 *   <li>refused twice: the process is gone, and the node is removed at once;
 *   <li>no answer three times, and missed by the failure detector: the host is unreachable, and the node is removed at once;
 *   <li>accepted, but missed: the process may come back, and the split-brain resolver waits for {@code stable-after}. If it comes back,
 *       {@link dev.parvi.runtime.watch.ReturnDetector} gives all nodes the same time again to notice that.
 * </ul>
 *
 * <p>A node is removed this way only if more than half of the nodes remain. Requests that were waiting for it are then sent again under their
 * keys. A wrong removal costs time, not data: the store refuses writes of an owner that has been replaced.
 */
@NullMarked
package dev.parvi.runtime.watch;

import org.jspecify.annotations.NullMarked;
