package dev.parvi.persistence.cassandra.ring;

import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the ranges that have moved between two layouts. */
final class LayoutChange {
    private final Layout before;
    private final Layout after;
    /** The servers with a new disk. */
    private final Set<UUID> newServers;

    private final boolean isOneStep;
    private final boolean hasReplacements;
    /** Whether Cassandra copies each range from the replica that gives it up, as in a join, a decommission or a move. */
    private final boolean mayBeOrderly;

    /** @param replaced the servers that have a new disk, but their old id */
    LayoutChange(Layout before, Layout after, Set<UUID> replaced) {
        this.before = before;
        this.after = after;
        newServers =
                new HashSet<>(without(after.places().keySet(), before.places().keySet()));
        newServers.addAll(replaced);
        var gone = without(
                Set.copyOf(before.places().values()), Set.copyOf(after.places().values()));
        var added = without(
                Set.copyOf(after.places().values()), Set.copyOf(before.places().values()));
        var shifted =
                serversOf(after, added).filter(before.places()::containsKey).toList();
        var isAltered = !before.topology().replication().equals(after.topology().replication());
        // Replacements keep the places, so any number of them changes no other replica.
        hasReplacements = !serversOf(after, added).toList().containsAll(newServers) || !replaced.isEmpty();
        var steps = gone.size() + added.size() - shifted.size() + (isAltered ? 1 : 0) + (hasReplacements ? 1 : 0);
        isOneStep = steps == 1;
        mayBeOrderly = !isAltered && !hasReplacements && shifted.stream().allMatch(this::keepsRack);
    }

    /** @param isAnswering whether a server has answered too recently to be replaced or removed */
    TokenMap<Move> moves(Predicate<UUID> isAnswering, long sinceMillis) {
        if (!before.hasTokens() || !after.hasTokens()) return TokenMap.of(Move.unknown(sinceMillis));
        var lackingMax = (before.topology().replicas() - 1) / 2;
        return before.replicas().combine(after.replicas(), (old, now) -> {
            var fresh = without(now, without(old, newServers));
            var former = without(old, now);
            if (fresh.isEmpty() && former.isEmpty()) return Move.NONE;
            // The range may have had other replicas in between.
            if (!isOneStep) return Move.unknown(sinceMillis);
            var isHandedOver = mayBeOrderly
                    && fresh.size() == 1
                    && former.size() == 1
                    && former.stream().allMatch(isAnswering);
            return new Move(fresh, lackingMax, sinceMillis, remedy(fresh, isHandedOver));
        });
    }

    /** An old server leaves no record of having received a range, which it has not after {@code assassinate}. */
    private Move.Remedy remedy(Set<UUID> fresh, boolean isHandedOver) {
        var areNew = !fresh.isEmpty() && newServers.containsAll(fresh);
        if (areNew && isHandedOver) return Move.Remedy.BOOTSTRAP;
        if (areNew && hasReplacements) return Move.Remedy.BOOTSTRAP_AND_REPAIR;
        return isHandedOver && newServers.isEmpty() ? Move.Remedy.NOTHING : Move.Remedy.FULL_REPAIR;
    }

    private boolean keepsRack(UUID server) {
        var old = Objects.requireNonNull(before.places().get(server));
        var now = Objects.requireNonNull(after.places().get(server));
        return old.datacenter().equals(now.datacenter()) && old.rack().equals(now.rack());
    }

    private static Stream<UUID> serversOf(Layout layout, Set<Layout.Place> places) {
        return layout.places().keySet().stream()
                .filter(server -> places.contains(layout.places().get(server)));
    }

    private static <T> Set<T> without(Set<T> all, Set<T> others) {
        return all.stream().filter(each -> !others.contains(each)).collect(Collectors.toUnmodifiableSet());
    }
}
