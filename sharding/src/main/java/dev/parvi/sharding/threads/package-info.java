/**
 * The thread pools of a node and of its entities. Start with {@link dev.parvi.sharding.threads.NodeThreads}.
 *
 * <p>The code of entity authors may take any time. HTTP, shards, timers and the encoding of responses never wait for it.
 * Entities therefore run on {@link dev.parvi.sharding.threads.EntityThreads}, a pool that replaces blocked threads. However, waking one of its
 * threads takes longer than most commands. An entity's task therefore runs on the thread that submits it, one of
 * {@link dev.parvi.sharding.threads.NodeThreads}, as soon as the current task has ended. Four rules protect all other tasks: at least one of these
 * threads runs no author code; a thread that author code blocks is replaced; tasks that would wait behind author code move to another
 * thread before it starts; and slow code gets at most a tenth of the time of these threads.
 *
 * <p>With Pekko's fork-join executor as the default dispatcher, one connection gets 9 % fewer commands on SQLite, and 64 connections get
 * as many. These are medians of seven alternating turns of wrk against two warm nodes, on two cores with JDK 25.
 */
@NullMarked
package dev.parvi.sharding.threads;

import org.jspecify.annotations.NullMarked;
