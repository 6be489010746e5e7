package com.example.shop;

import dev.parvi.entity.EventContext;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/** Keeps all tickets in a table, where SQL can search and add them. It follows the entities with a short delay. */
@Component
public class Sales extends TicketConsumer {
    private final JdbcTemplate jdbc;

    public Sales(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @Override
    protected void issued(Issued event, EventContext context) {
        save(context);
    }

    @Override
    protected void refunded(Refunded event, EventContext context) {
        save(context);
    }

    /** An event can be delivered again. The row has its revision or a later one by then, and stays as it is. */
    private void save(EventContext context) {
        var ticket = context.state(TicketState.class);
        jdbc.update(
                """
                INSERT INTO sale (ticket, concert, buyer, cents, refunded, revision) VALUES (?, ?, ?, ?, ?, ?)
                ON CONFLICT (ticket) DO UPDATE SET refunded = excluded.refunded, revision = excluded.revision
                WHERE sale.revision < excluded.revision
                """,
                context.id(),
                ticket.getConcert(),
                ticket.getBuyer(),
                ticket.getCents(),
                ticket.getRefunded(),
                context.revision());
    }

    public List<Sale> of(String buyer) {
        return jdbc.query(
                "SELECT ticket, concert, refunded FROM sale WHERE buyer = ? ORDER BY ticket",
                (row, number) ->
                        new Sale(row.getString("ticket"), row.getString("concert"), row.getBoolean("refunded")),
                buyer);
    }

    public List<Revenue> revenues() {
        return jdbc.query(
                "SELECT concert, SUM(CASE WHEN refunded THEN 0 ELSE cents END) FROM sale GROUP BY concert ORDER BY concert",
                (row, number) -> new Revenue(row.getString(1), row.getLong(2)));
    }

    public record Sale(String ticket, String concert, boolean refunded) {}

    public record Revenue(String concert, long cents) {}
}
