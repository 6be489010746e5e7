package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import dev.parvi.testkit.InMemoryEntities;
import java.time.Clock;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

final class SalesTest {
    @Test
    void an_event_that_is_delivered_again_changes_nothing() {
        try (var database = new SingleConnectionDataSource("jdbc:sqlite::memory:", true)) {
            new ResourceDatabasePopulator(new ClassPathResource("schema.sql")).execute(database);
            var sales = new Sales(new JdbcTemplate(database));
            var ticket = Issued.newBuilder().setConcert("jazz").setBuyer("ann").build();
            var first = tickets(sales);
            first.issue("t1", ticket);
            first.refund("t1", Empty.getDefaultInstance());

            // After a crash, a node begins again at the position that it has stored.
            tickets(sales).issue("t1", ticket);

            assertThat(sales.of("ann")).containsExactly(new Sales.Sale("t1", "jazz", true));
        }
    }

    private static TicketClient.BlockingTicketClient tickets(Sales sales) {
        return TicketClient.blocking(
                InMemoryEntities.of(Clock.systemUTC(), new Ticket()).with(sales));
    }
}
