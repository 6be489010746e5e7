package dev.parvi.persistence.cassandra.ring;

import dev.parvi.persistence.cassandra.connection.Requests;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The ring as most servers see it. A single server may lag behind, or keep the row of a peer that is long gone.
 *
 * @param others what the remaining servers see
 */
record RingViews(RingSource.View common, List<Layout> others) {
    /** Asks only one server if that shows the expected ring. */
    static CompletableFuture<RingViews> ask(
            RingSource source, List<RingSource.Identity> servers, Optional<Layout> expected, RandomGenerator random) {
        var asked = servers.get(random.nextInt(servers.size()));
        return source.view(asked.server()).thenCompose(first -> {
            if (expected.equals(Optional.of(first.layout())))
                return CompletableFuture.completedFuture(new RingViews(first, List.of()));
            var rest = servers.stream()
                    .filter(each -> !each.hostId().equals(asked.hostId()))
                    .toList();
            return Requests.forEach(
                            rest, each -> source.view(each.server()).handle((view, failure) -> Stream.ofNullable(view)))
                    .thenApply(views ->
                            of(Stream.concat(Stream.of(first), views.stream().flatMap(view -> view))
                                    .toList()));
        });
    }

    /** All nodes break a tie in the same way. */
    static RingViews of(List<RingSource.View> views) {
        var rings = views.stream().map(RingSource.View::layout).toList();
        var common = Collections.max(
                views,
                Comparator.comparingInt((RingSource.View view) -> Collections.frequency(rings, view.layout()))
                        .thenComparing(view -> view.layout().toString()));
        return new RingViews(
                common,
                rings.stream()
                        .filter(ring -> !ring.equals(common.layout()))
                        .distinct()
                        .toList());
    }
}
