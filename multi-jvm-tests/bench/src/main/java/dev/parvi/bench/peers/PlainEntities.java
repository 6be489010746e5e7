package dev.parvi.bench.peers;

import com.google.protobuf.Message;
import dev.parvi.bench.meters.Meters;
import dev.parvi.bench.plain.PlainCall;
import dev.parvi.bench.plain.PlainReading;
import dev.parvi.bench.twins.Updated;
import dev.parvi.samples.bank.Deposited;
import java.io.Serializable;
import java.util.Set;
import org.apache.pekko.Done;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotOffer;
import org.apache.pekko.persistence.journal.Tagged;

/** The actors of {@link PlainPekko}. */
final class PlainEntities {
    private static final int SNAPSHOT_EVENTS = 100;

    private PlainEntities() {}

    /** Tags its events, and stores a snapshot as often as Parvi does. */
    private abstract static class Persistent extends AbstractPersistentActor {
        private final String type;
        private final int tags;

        Persistent(String type, int tags) {
            this.type = type;
            this.tags = tags;
        }

        abstract void onCall(PlainCall call);

        /** Changes the state, and returns the reply. */
        abstract Object apply(Object event);

        abstract Serializable state();

        abstract void restore(Object state);

        @Override
        public String persistenceId() {
            return type + "|" + getSelf().path().name();
        }

        @Override
        public Receive createReceiveRecover() {
            return receiveBuilder()
                    .match(SnapshotOffer.class, offer -> restore(offer.snapshot()))
                    .match(Message.class, this::apply)
                    .build();
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(PlainCall.class, this::onCall)
                    .match(SaveSnapshotSuccess.class, saved -> {})
                    .build();
        }

        void store(String id, Object event) {
            var tag = (id.startsWith(PlainPekko.PROJECTED) ? PlainPekko.PROJECTED : "")
                    + Math.floorMod(id.hashCode(), Math.max(1, tags));
            var isTagged = tags > 0 && !id.startsWith(PlainPekko.UNTAGGED);
            persist(isTagged ? new Tagged(event, Set.of(tag)) : event, stored -> {
                getSender().tell(apply(event), ActorRef.noSender());
                if (lastSequenceNr() % SNAPSHOT_EVENTS == 0) saveSnapshot(state());
            });
        }
    }

    static final class PlainAccount extends Persistent {
        private long balance;

        PlainAccount(int tags) {
            super("account", tags);
        }

        @Override
        void onCall(PlainCall call) {
            if (call.getId().equals(PlainPekko.GREEDY)) throw Meters.fillHeap();
            store(
                    call.getId(),
                    Deposited.newBuilder().setAmount(call.getAmount()).build());
        }

        @Override
        Object apply(Object event) {
            balance += ((Deposited) event).getAmount();
            return balance;
        }

        @Override
        Serializable state() {
            return balance;
        }

        @Override
        void restore(Object state) {
            balance = (Long) state;
        }
    }

    static final class PlainTwin extends Persistent {
        private String data = "";

        PlainTwin(int tags) {
            super("twin", tags);
        }

        @Override
        void onCall(PlainCall call) {
            if (call.hasData())
                store(call.getId(), Updated.newBuilder().setData(call.getData()).build());
            else getSender().tell(data, ActorRef.noSender());
        }

        @Override
        Object apply(Object event) {
            data = ((Updated) event).getData();
            return Done.done();
        }

        @Override
        Serializable state() {
            return data;
        }

        @Override
        void restore(Object state) {
            data = (String) state;
        }
    }

    /** Keeps the same values as the sample, in fields. It stores nothing, and has no alarm. */
    static final class PlainSensor extends AbstractActor {
        private PlainReading current = PlainReading.getDefaultInstance();
        private double lowest = Double.POSITIVE_INFINITY;
        private double highest = Double.NEGATIVE_INFINITY;

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(PlainCall.class, call -> report(call.getReading()))
                    .build();
        }

        private void report(PlainReading reading) {
            if (reading.getMillis() >= current.getMillis()) current = reading;
            lowest = Math.min(lowest, reading.getCelsius());
            highest = Math.max(highest, reading.getCelsius());
            getSender().tell(Done.done(), ActorRef.noSender());
        }
    }
}
