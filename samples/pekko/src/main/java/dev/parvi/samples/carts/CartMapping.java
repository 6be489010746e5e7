package dev.parvi.samples.carts;

import com.google.protobuf.Message;
import com.typesafe.config.ConfigFactory;
import dev.parvi.persistence.pekkojournal.JournalEvent;
import dev.parvi.persistence.pekkojournal.JournalMapping;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.serialization.SerializationExtension;

/** Reads the old events with the serializers of the Pekko application. */
public class CartMapping implements JournalMapping, AutoCloseable {
    private static final String PREFIX = "Cart|";

    private final ActorSystem system = ActorSystem.create("old", ConfigFactory.load("old-serialization"));

    @Override
    public Optional<Target> entity(String persistenceId) {
        if (!persistenceId.startsWith(PREFIX)) return Optional.empty();
        return Optional.of(new Target("cart", persistenceId.substring(PREFIX.length())));
    }

    @Override
    public List<? extends Message> events(Target entity, JournalEvent stored) {
        var event = decode(stored);
        if (event instanceof OldCart.ItemAdded added) return List.of(Cart.added(added.product(), added.quantity()));
        if (event instanceof OldCart.Bought) return List.of(Cart.checkedOut());
        if (event instanceof OldCart.TimedOut) return List.of(Cart.abandoned());
        if (event instanceof OldCart.Viewed) return List.of();
        throw new IllegalArgumentException("unknown event " + stored.manifest());
    }

    @Override
    public OldEntity<?> oldEntity(Target entity) {
        return new OldEntity<OldCart.State>() {
            @Override
            public OldCart.State empty() {
                return OldCart.State.EMPTY;
            }

            @Override
            public OldCart.State apply(OldCart.State old, JournalEvent stored) {
                return old.apply(decode(stored));
            }

            @Override
            public boolean agrees(OldCart.State old, Message state) {
                return state.equals(Contents.newBuilder()
                        .putAllQuantities(old.items())
                        .setCheckedOut(old.isBought())
                        .setAbandoned(old.hasTimedOut())
                        .build());
            }
        };
    }

    private OldCart.Event decode(JournalEvent stored) {
        return (OldCart.Event) SerializationExtension.get(system)
                .deserialize(stored.payload().toByteArray(), stored.serializerId(), stored.manifest())
                .get();
    }

    @Override
    public void close() {
        system.terminate();
    }
}
