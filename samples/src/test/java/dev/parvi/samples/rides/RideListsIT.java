package dev.parvi.samples.rides;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.entity.EntityClient;
import dev.parvi.entity.ListQuery;
import dev.parvi.node.ParviNode;
import dev.parvi.testkit.InMemoryEntities;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads totals and replies with the client of an application, on a node and in memory. */
@NullMarked
final class RideListsIT {
    @Test
    void on_a_node(@TempDir Path folder) {
        var settings = Map.of("parvi.node.data", folder.toString(), "parvi.node.overlay", "test");
        try (var node =
                ParviNode.builder().settings(settings).entity(new Ride()).start()) {
            check(node.client());
        }
    }

    @Test
    void in_memory() {
        check(InMemoryEntities.of(Clock.systemUTC(), new Ride()));
    }

    private static void check(EntityClient client) {
        var rides = RideClient.of(client);
        for (var n = 1; n <= 150; n++) {
            var trip = Trip.newBuilder()
                    .setRider(n <= 120 ? "eve" : "bob")
                    .setFareCents(n)
                    .setPickup(Position.getDefaultInstance());
            rides.request("r" + n, trip.build()).join();
        }
        var ofEve = rides.list().where("trip.rider", "eve");
        await().atMost(WAIT_MAX)
                .ignoreExceptions()
                .until(() -> ofEve.totals().join().count() == 120);

        var totals = ofEve.totalsBy("status", "trip.fareCents").join();
        assertThat(totals.sums()).isEqualTo(Map.of("trip.fareCents", new BigDecimal(7_260)));
        assertThat(totals.groups().values())
                .singleElement()
                .extracting(ListQuery.Sums::count)
                .isEqualTo(120L);

        var replies =
                ofEve.with(id -> rides.get(id, GetRequest.getDefaultInstance())).join();
        assertThat(replies.keySet())
                .hasSize(120)
                .containsExactlyElementsOf(ofEve.ids().join());
        assertThat(replies.values()).allMatch(ride -> ride.getStatus() == RideStatus.RIDE_STATUS_SEARCHING);
    }
}
