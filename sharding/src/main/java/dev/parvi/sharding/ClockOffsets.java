package dev.parvi.sharding;

import dev.parvi.protobuf.ClockReading;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/**
 * Translates the deadlines of other nodes to the time of day of this one. Sending the remaining time instead would restart it after each delay in the
 * network. A message alone cannot tell a delay from a wrong clock, so only a quick round trip changes an offset. Thread-safe.
 */
final class ClockOffsets implements Extension {
    static final Id ID = new Id();

    /** A message that seems to have taken longer, or to come from the future by more, is the reason for a round trip. */
    private static final long PLAUSIBLE_MILLIS = 250;

    private static final long ROUND_TRIP_MILLIS_MAX = 1_000;

    /** By node, what is added to its times. Nodes whose clocks agree with this one have no entry. */
    private final Map<Long, Long> offsets = new ConcurrentHashMap<>();

    private volatile LongConsumer measure = node -> {};

    /** @param roundTrip asks a node for its time, and passes the answer to {@link #onMeasured} */
    void measureWith(LongConsumer roundTrip) {
        measure = roundTrip;
    }

    /** @param sent the default instance if the sender has named no clock */
    long toLocal(long deadlineMillis, ClockReading sent, long nowMillis) {
        if (sent.getNode() == 0) return deadlineMillis;
        long offset = offsets.getOrDefault(sent.getNode(), 0L);
        if (Math.abs(nowMillis - sent.getMillis() - offset) > PLAUSIBLE_MILLIS) measure.accept(sent.getNode());
        // Whatever has happened to the clocks, the message was sent before now.
        return deadlineMillis + Math.min(offset, nowMillis - sent.getMillis() + PLAUSIBLE_MILLIS);
    }

    /** The node has read its clock between the two local times. Of the possible offsets, the lowest one lets no command live too long. */
    void onMeasured(ClockReading answer, long askedMillis, long answeredMillis) {
        if (answeredMillis < askedMillis || answeredMillis - askedMillis > ROUND_TRIP_MILLIS_MAX) return;
        var lowest = askedMillis - answer.getMillis();
        var highest = answeredMillis - answer.getMillis();
        if (lowest <= 0 && highest >= 0) offsets.remove(answer.getNode());
        else offsets.merge(answer.getNode(), lowest, (known, next) -> known >= next && known <= highest ? known : next);
    }

    void forget(long node) {
        offsets.remove(node);
    }

    /** Identifies the offsets in Pekko, which creates the serializer that reads them. */
    static final class Id extends AbstractExtensionId<ClockOffsets> {
        @Override
        public ClockOffsets createExtension(ExtendedActorSystem system) {
            return new ClockOffsets();
        }
    }
}
