package dev.parvi.scenarios;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelectionMessage;
import org.apache.pekko.remote.artery.RemoteInstrument;

/** Counts the messages that the nodes in this JVM send to each other. Pekko creates its instances. */
public final class SentMessages extends RemoteInstrument {
    static final String SETTING = "pekko.remote.artery.advanced.instruments=[\"" + SentMessages.class.getName() + "\"]";

    private static final Map<String, LongAdder> COUNTS = new ConcurrentHashMap<>();

    /** Returns the numbers so far by the class of the message, and for bytes by their receiver. */
    static Map<String, Long> byKind() {
        var counts = new TreeMap<String, Long>();
        COUNTS.forEach((kind, count) -> counts.put(kind, count.sum()));
        return counts;
    }

    @Override
    public void remoteMessageSent(ActorRef recipient, Object message, ActorRef sender, int size, long time) {
        var receiver = recipient == null ? "" : recipient.path().name();
        var content = message;
        if (message instanceof ActorSelectionMessage selection) {
            receiver = selection.elements().last().toString();
            content = selection.msg();
        }
        var kind = content instanceof byte[]
                ? "bytes to " + (receiver.contains("$") ? "a temporary actor" : receiver)
                : content.getClass().getSimpleName();
        COUNTS.computeIfAbsent(kind, any -> new LongAdder()).increment();
    }

    /** Pekko reserves the numbers below 8. */
    @Override
    public byte identifier() {
        return 8;
    }

    @Override
    public void remoteWriteMetadata(ActorRef recipient, Object message, ActorRef sender, ByteBuffer buffer) {}

    @Override
    public void remoteReadMetadata(ActorRef recipient, Object message, ActorRef sender, ByteBuffer buffer) {}

    @Override
    public void remoteMessageReceived(ActorRef recipient, Object message, ActorRef sender, int size, long time) {}
}
