package dev.parvi.persistence.cassandra.simulation;

import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.cassandra.simulation.Ledger.Place;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Follows the feed like a consumer or a backup, and checks each page. */
final class CheckingReader {
    private final EventLoop loop;
    private final Ledger ledger;
    private final int pageMax;
    private final Set<Place> delivered = new LinkedHashSet<>();
    private final Set<Place> mustNotRepeat = new HashSet<>();
    private final boolean mayRepeat;
    private List<Place> old = List.of();
    private Set<String> storedAtStart = Set.of();
    private List<Place> beforeWalk = List.of();
    private boolean hasCuts;
    private String cursor = "";

    CheckingReader(EventLoop loop, Ledger ledger, boolean mayRepeat) {
        this.loop = loop;
        this.ledger = ledger;
        this.mayRepeat = mayRepeat;
        this.pageMax = loop.oneOf(2, 100, 100);
    }

    /**
     * @param oldEvents the events that the reader must not get
     * @param stored the writers of the appends that have landed. The reader must get all others
     */
    void startAt(String end, List<Place> oldEvents, Set<String> stored) {
        cursor = end;
        old = oldEvents;
        storedAtStart = stored;
        hasCuts = true;
    }

    /** From now on, the events so far count as handled long ago. */
    void forbidRepetitions() {
        mustNotRepeat.addAll(delivered);
    }

    CompletableFuture<Void> readToEnd(EventStore store) {
        var from = cursor;
        var before = ledger.acknowledged();
        return store.feed(Slices.ALL, "", from, pageMax).thenCompose(page -> {
            // The reader has moved to another node meanwhile.
            if (!cursor.equals(from)) return Futures.done();
            if (!page.damaged().isEmpty()) loop.fail("the feed reports damage: " + page.damaged());
            page.events().forEach(this::receive);
            cursor = page.next();
            if (from.isEmpty()) beforeWalk = before;
            if (!page.isLast()) return readToEnd(store);
            if (hasCuts) requireCut();
            else if (!mayRepeat) requireAll(beforeWalk);
            return Futures.done();
        });
    }

    private void receive(StoredEvent event) {
        var place = Place.of(event);
        loop.trace(() -> "the feed delivers " + place + " after " + cursor);
        ledger.onShown(event);
        if (old.contains(place)) loop.fail(place + " comes after the end of the feed, but was acknowledged before");
        if (!delivered.add(place) && (!mayRepeat || mustNotRepeat.contains(place)))
            loop.fail(place + " is delivered again without a failure");
        if (lacks(new Place(place.entity(), place.revision() - 1)))
            loop.fail(place + " is delivered before the event that precedes it");
    }

    private void requireCut() {
        for (var place : delivered) {
            var attempt = ledger.attemptAt(place);
            for (var needed : List.of(attempt.places(), attempt.causes()))
                for (var other : needed) if (lacks(other)) loop.fail("a cut has " + place + " without " + other);
        }
    }

    void requireAll(List<Place> shown) {
        for (var place : shown) if (lacks(place)) loop.fail(place + " was shown, but the feed lacks it");
    }

    private boolean lacks(Place place) {
        if (delivered.contains(place) || ledger.mayBeDeleted(place)) return false;
        var attempt = ledger.attemptAt(place);
        return storedAtStart.isEmpty()
                || attempt != null && !storedAtStart.contains(attempt.append().writer());
    }
}
