/**
 * Reads the change feed. Start with {@code Feed}. Not for applications.
 *
 * <p>The feed is divided into numbered periods, the <i>epochs</i>. Before each append, its writer stores an <i>announcement</i> under the current
 * epoch, which names the entity. The last few epochs are <i>open</i>, because appends may still arrive in them. Readers go through the announcements
 * of the <i>closed</i> epochs, and read the events from the histories of the entities.
 *
 * <p>The package on {@linkplain dev.parvi.persistence.cassandra.epochs epochs} explains why the feed finds every append. The section "Readers" of the
 * package on {@linkplain dev.parvi.persistence.cassandra.history histories} explains why the feed delivers no event that a takeover discards.
 *
 * <h2>Repeated events</h2>
 *
 * <p>An append is announced again if nothing proves that the feed has it. Readers can therefore get events twice in these cases:
 *
 * <ul>
 *   <li>A node has crashed, or was paused or cut off for more than about four seconds. The feed repeats the last append of each entity that the node
 *       wrote in its last two seconds. While the feed has no reader, epochs last longer, and this period is 30 seconds instead of two.
 *   <li>An append took more than about three seconds, so that its epoch may have closed. The feed repeats that append.
 * </ul>
 *
 * <h2>Delay</h2>
 *
 * <p>The feed delivers an event when its epoch has closed, four to five seconds after the append. Consumers normally do not wait for that, because
 * the node that stored an event passes it on at once. They depend on the feed if, for example, that node runs no consumers, or a consumer has just
 * started or is overloaded.
 */
@NullMarked
package dev.parvi.persistence.cassandra.feed;

import org.jspecify.annotations.NullMarked;
