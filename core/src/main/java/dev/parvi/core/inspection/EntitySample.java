package dev.parvi.core.inspection;

import dev.parvi.persistence.EntityListing.EntityExtent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.ToLongFunction;

/**
 * Selects entities from a long listing: a third has the most events, a third is old, and the others are random. The same listing gives the
 * same sample.
 *
 * <p>A listing does not contain the age of an entity, so the old ones are the oldest of a random selection. The source of this selection is
 * algorithm R of J. S. Vitter, Random Sampling with a Reservoir, 1985.
 */
final class EntitySample {
    /** The number of entities from which each old one is selected. */
    private static final int CANDIDATES = 10;

    private final int size;
    private final PriorityQueue<EntityExtent> largest =
            new PriorityQueue<>(Comparator.comparingLong(EntityExtent::head));
    private final List<EntityExtent> others = new ArrayList<>();
    private final Random random = new Random(1);
    private long seen;

    EntitySample(int size) {
        this.size = size;
    }

    void add(EntityExtent entity) {
        largest.add(entity);
        if (largest.size() <= (size + 2) / 3) return;
        var other = largest.remove();
        seen++;
        if (others.size() < (long) CANDIDATES * size / 3) {
            others.add(other);
            return;
        }
        var place = random.nextLong(seen);
        if (place < others.size()) others.set((int) place, other);
    }

    /** Returns the entities whose ages are needed. */
    List<EntityExtent> others() {
        return others;
    }

    /** @param created returns the time of an entity's first event */
    List<EntityExtent> entities(ToLongFunction<EntityExtent> created) {
        var selected = new ArrayList<>(largest);
        others.sort(Comparator.comparingLong(created));
        var old = others.subList(0, Math.min(others.size(), (size + 1) / 3));
        selected.addAll(old);
        old.clear();
        Collections.shuffle(others, random);
        selected.addAll(others.subList(0, Math.min(others.size(), size - selected.size())));
        return selected;
    }
}
