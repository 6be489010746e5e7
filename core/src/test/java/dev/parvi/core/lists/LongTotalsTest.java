package dev.parvi.core.lists;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.NotServing;
import dev.parvi.entity.lists.OfferState;
import dev.parvi.protobuf.schema.ListIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LongTotalsTest {

    private static final TotalsPlan PLAN = new TotalsPlan(
            new ListPlan(ListIndex.parse(OfferState.getDescriptor(), "seller"), List.of(), false), List.of(), null);

    private final LongTotals totals = new LongTotals();
    private final List<CompletableFuture<Optional<IndexTotals>>> scans = new ArrayList<>();

    @Test
    void equal_totals_share_a_scan_that_begins_after_them() {
        var first = read();
        var second = read();
        var third = read();
        assertThat(scans).hasSize(1);

        scans.get(0).completeExceptionally(new NotServing("away"));
        scans.get(1).complete(Optional.of(IndexTotals.ofOneMoment(PLAN)));

        assertThat(scans).hasSize(2);
        assertThat(first).isCompletedExceptionally();
        assertThat(second.join()).isSameAs(third.join());
    }

    private CompletableFuture<IndexTotals> read() {
        return totals.read(1, PLAN, max -> {
            if (max == LongTotals.SHORT_ENTRIES_MAX) return CompletableFuture.completedFuture(Optional.empty());
            scans.add(new CompletableFuture<>());
            return scans.get(scans.size() - 1);
        });
    }
}
