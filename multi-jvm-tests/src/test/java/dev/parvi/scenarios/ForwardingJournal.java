package dev.parvi.scenarios;

import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.persistence.Persistence;

/**
 * Replaces Parvi's journal and forwards all messages to the stock journal, because a node refuses to start with any
 * journal but Parvi's. The stock journal keeps its own settings, including its replay filter.
 */
final class ForwardingJournal extends AbstractActor {
    private final ActorRef stock = Persistence.get(getContext().getSystem())
            .journalFor(StockJournal.PLUGIN + ".journal", ConfigFactory.empty());

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .matchAny(message -> stock.forward(message, getContext()))
                .build();
    }
}
