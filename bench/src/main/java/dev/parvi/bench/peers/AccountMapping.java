package dev.parvi.bench.peers;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.parvi.persistence.pekkojournal.JournalEvent;
import dev.parvi.persistence.pekkojournal.JournalMapping;
import dev.parvi.samples.bank.AccountEvent;
import java.util.Optional;

/** The cheapest possible mapping: the journal already has the events of the sample's accounts. */
public final class AccountMapping implements JournalMapping {
    @Override
    public Optional<Target> entity(String persistenceId) {
        return Optional.of(new Target("account", persistenceId));
    }

    @Override
    public Message event(Target entity, JournalEvent stored) {
        try {
            return AccountEvent.parseFrom(stored.payload());
        } catch (InvalidProtocolBufferException damaged) {
            throw new IllegalArgumentException(damaged);
        }
    }
}
