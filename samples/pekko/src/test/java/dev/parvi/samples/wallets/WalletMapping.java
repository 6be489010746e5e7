package dev.parvi.samples.wallets;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.typesafe.config.ConfigFactory;
import dev.parvi.persistence.pekkojournal.JournalEvent;
import dev.parvi.persistence.pekkojournal.JournalMapping;
import dev.parvi.persistence.pekkojournal.JournalSnapshot;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.serialization.SerializationExtension;

/** Maps the journal of {@link OldWallet}. Pekko decodes it, so the application's compression and migrations apply. */
public class WalletMapping implements JournalMapping, AutoCloseable {
    private static final String PREFIX = "Wallet|";

    private final ActorSystem system = ActorSystem.create("old", ConfigFactory.load("old-wallets"));

    @Override
    public Optional<Target> entity(String persistenceId) {
        if (!persistenceId.startsWith(PREFIX)) return Optional.empty();
        return Optional.of(new Target("wallet", persistenceId.substring(PREFIX.length())));
    }

    @Override
    public List<? extends Message> events(Target entity, JournalEvent stored) {
        var event = decode(stored.payload(), stored.serializerId(), stored.manifest());
        if (event instanceof OldWallet.Credited credited) return List.of(Wallet.toppedUp(credited.cents()));
        if (event instanceof OldWallet.Charged charged)
            return List.of(Wallet.paid(charged.cents()), Wallet.paid(charged.feeCents()));
        if (event instanceof OldWallet.Noted) return List.of();
        throw new IllegalArgumentException("unknown event " + stored.manifest());
    }

    @Override
    public Message snapshot(Target entity, JournalSnapshot stored) {
        return Wallet.carriedOver(centsIn(stored));
    }

    @Override
    public boolean agrees(Target entity, JournalSnapshot stored, Message state) {
        return centsIn(stored) == ((Balance) state).getCents();
    }

    @Override
    public OldEntity<?> oldEntity(Target entity) {
        var wallet = new OldWallet(entity.id(), false);
        return new OldEntity<OldWallet.State>() {
            @Override
            public OldWallet.State empty() {
                return wallet.emptyState();
            }

            @Override
            public OldWallet.State restore(JournalSnapshot stored) {
                return (OldWallet.State) decode(stored.payload(), stored.serializerId(), stored.manifest());
            }

            @Override
            public OldWallet.State apply(OldWallet.State old, JournalEvent stored) {
                return wallet.eventHandler().apply(old, (OldWallet.Event)
                        decode(stored.payload(), stored.serializerId(), stored.manifest()));
            }

            @Override
            public boolean agrees(OldWallet.State old, Message state) {
                return old.cents() == ((Balance) state).getCents();
            }
        };
    }

    private long centsIn(JournalSnapshot stored) {
        return ((OldWallet.State) decode(stored.payload(), stored.serializerId(), stored.manifest())).cents();
    }

    private Object decode(ByteString payload, int serializerId, String manifest) {
        return SerializationExtension.get(system)
                .deserialize(payload.toByteArray(), serializerId, manifest)
                .get();
    }

    @Override
    public void close() {
        system.terminate();
    }
}
