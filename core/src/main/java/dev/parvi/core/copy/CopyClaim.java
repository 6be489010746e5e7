package dev.parvi.core.copy;

import dev.parvi.core.backup.BackupPlace;
import dev.parvi.core.removal.Copies;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.CopyTimes;
import dev.parvi.protobuf.ExportCut;
import dev.parvi.protobuf.schema.EventSchemas;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Reports to a store how far one of its {@link Copies} is. A store without types that have retention gets only the first report. Not thread-safe. */
public final class CopyClaim {
    private static final Duration EVERY = Duration.ofSeconds(10);
    private static final String BACKUP = "backup:";

    private final EventStore source;
    private final String name;
    private final InstantSource clock;
    private UnaryOperator<CopyTimes.Builder> identify = UnaryOperator.identity();
    private Instant reached;
    private Instant reportedAt = Instant.EPOCH;

    /** @param last the last cut of the copy; an empty one if it has none yet */
    CopyClaim(EventStore source, String name, ExportCut last, InstantSource clock) {
        this.source = source;
        this.name = name;
        this.clock = clock;
        this.reached = last.getEarliestMillis() == 0 ? clock.instant() : Instant.ofEpochMilli(last.getEarliestMillis());
    }

    /** Returns a claim that replaces those which the same backup has under other names. */
    public static CopyClaim ofBackup(
            EventStore source, BackupPlace place, String id, ExportCut last, InstantSource clock) {
        var claim = new CopyClaim(source, BACKUP + place, last, clock);
        claim.identify = copies -> {
            for (var other : List.copyOf(copies.getMillisMap().keySet()))
                if (!other.equals(claim.name) && isSame(other, copies, place, id))
                    copies.removeMillis(other).removeIds(other);
            return copies.putIds(claim.name, id);
        };
        return claim;
    }

    /** Earlier releases have recorded no id, and the location as it was typed. */
    private static boolean isSame(String name, CopyTimes.Builder copies, BackupPlace place, String id) {
        return name.startsWith(BACKUP)
                && (copies.getIdsOrDefault(name, "").equals(id) || place.isSpelled(name.substring(BACKUP.length())));
    }

    /** Takes the result of {@link ContinuousCopy#advance}, and returns it. */
    public Optional<Instant> onAdvanced(Optional<Instant> cut) {
        reached = cut.orElse(reached);
        var now = clock.instant();
        if (Duration.between(reportedAt, now).abs().compareTo(EVERY) < 0) return cut;
        var isFirst = reportedAt.equals(Instant.EPOCH);
        reportedAt = now;
        if (isFirst
                || StoreRetries.catalog(source).getSchemas().getSchemasList().stream()
                        .anyMatch(EventSchemas::isOfState))
            StoreRetries.get(() -> Copies.change(
                    new StoreAdapter(source),
                    copies -> identify.apply(copies).putMillis(name, reached.toEpochMilli())));
        return cut;
    }
}
