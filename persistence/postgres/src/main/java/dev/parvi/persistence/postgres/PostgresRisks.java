package dev.parvi.persistence.postgres;

import dev.parvi.persistence.RiskKind;
import dev.parvi.protobuf.Risk;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Tests the settings of the server on which acknowledged commands depend. Each session sets {@code synchronous_commit} itself. */
final class PostgresRisks {
    /** By major version, the first release that waits for its standby from its start on. */
    private static final Map<Integer, Integer> SAFE_RELEASES = Map.of(13, 21, 14, 18, 15, 13, 16, 9, 17, 5);

    private PostgresRisks() {}

    static List<Risk> of(Connection connection) throws SQLException {
        try (var find = connection.prepareStatement("SELECT current_setting('fsync')::bool,"
                        + " current_setting('full_page_writes')::bool, current_setting('synchronous_standby_names') <> '',"
                        + " current_setting('server_version_num')::int");
                var row = find.executeQuery()) {
            row.next();
            var risks = new ArrayList<Risk>();
            risks.add(durability(row.getBoolean(1), row.getBoolean(2)));
            risks.addAll(failover(row.getBoolean(3), row.getInt(4)));
            return risks;
        }
    }

    private static Risk durability(boolean syncs, boolean writesWholePages) {
        if (syncs && writesWholePages) return RiskKind.UNSYNCED_COMMITS.absent("commits are synced to disk");
        var setting = syncs ? "full_page_writes" : "fsync";
        return RiskKind.UNSYNCED_COMMITS.found(
                "PostgreSQL has " + setting + " = off: a power loss can lose or damage acknowledged commands",
                "Set " + setting + " = on.");
    }

    static List<Risk> failover(boolean hasStandby, int version) {
        if (!hasStandby)
            return List.of(RiskKind.SINGLE_COPY.found(
                    "PostgreSQL has no synchronous standby: a failover loses acknowledged commands",
                    "Set synchronous_standby_names, or accept this risk if your provider replicates the disk."));
        var replicated = RiskKind.SINGLE_COPY.absent("commits wait for a synchronous standby");
        var major = version / 10_000;
        int safe = SAFE_RELEASES.getOrDefault(major, 0);
        if (version % 10_000 >= safe) return List.of(replicated);
        return List.of(
                replicated,
                RiskKind.OLD_POSTGRES.found(
                        "PostgreSQL " + major + "." + version % 10_000
                                + " may not wait for its standby just after its start: a failover then loses acknowledged commands",
                        "Update to " + major + "." + safe + " or newer."));
    }
}
