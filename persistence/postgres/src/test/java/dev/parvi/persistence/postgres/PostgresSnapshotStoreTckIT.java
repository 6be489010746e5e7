package dev.parvi.persistence.postgres;

import dev.parvi.persistence.pekko.SnapshotStoreTck;

/** Runs Pekko's specification of snapshot stores on PostgreSQL. */
public final class PostgresSnapshotStoreTckIT extends SnapshotStoreTck {
    public PostgresSnapshotStoreTckIT() {
        super(PostgresTck.fresh());
    }
}
