/**
 * The limits of steps, for a whole cluster. Not for applications.
 *
 * <p>A step that needs an attempt takes a {@link dev.parvi.core.limits.StepTicket} from the {@link dev.parvi.core.limits.Limits} of its node. The ticket waits in
 * a {@code LimitQueue}, which lets only the next few steps prepare their attempts. Each node sends these tickets, and those that have a permit, to the
 * oldest node. Its {@code Coordinator} has the {@code Permits} of each limit, which decide what may begin.
 *
 * <p>Nothing is stored. Each message has the whole state of its sender, so a lost one costs only time, and a new coordinator learns from the nodes
 * what runs. It cannot learn what a node outside of the cluster still runs, nor when earlier attempts have begun.
 */
@NullMarked
package dev.parvi.core.limits;

import org.jspecify.annotations.NullMarked;
