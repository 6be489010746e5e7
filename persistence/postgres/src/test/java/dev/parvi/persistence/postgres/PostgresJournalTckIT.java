package dev.parvi.persistence.postgres;

import dev.parvi.persistence.pekko.JournalTck;

/** Runs Pekko's specification of journals on PostgreSQL. */
public final class PostgresJournalTckIT extends JournalTck {
    public PostgresJournalTckIT() {
        super(PostgresTck.fresh());
    }
}
