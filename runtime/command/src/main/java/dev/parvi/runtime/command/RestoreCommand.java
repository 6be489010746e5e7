package dev.parvi.runtime.command;

import com.typesafe.config.Config;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.transfer.Restore;
import dev.parvi.runtime.config.StartFailure;
import dev.parvi.runtime.membership.SoleWriter;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code parvi restore} command: restores one moment of a continuous backup. */
@Command(
        name = "restore",
        description = "Restores a backup as it was at one moment, in an empty store of any kind.",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        optionListHeading = "%nOptions:%n",
        footer = {
            "",
            "Repeat the command to resume an interrupted restore. Consumers and timers continue where they were.",
            "",
            "Examples:",
            "  parvi restore --from /mnt/backups/shop --data ./restored",
            "  parvi restore --from s3://backups/shop --at 2027-01-05T10:41:00Z --store postgres://parvi@db/new"
        })
final class RestoreCommand extends StoreTask {
    @Mixin
    private BackupOptions backup = new BackupOptions();

    @Option(names = "--undelete", description = "Also restore entities that were deleted after that moment.")
    private boolean undeletes;

    RestoreCommand() {
        super("restoring");
    }

    @Override
    boolean createsStore() {
        return true;
    }

    @Override
    void check(Config config) {
        var time = backup.time();
        try (var place = backup.open(config)) {
            Restore.requireCut(place, time);
        }
    }

    @Override
    int run(EventStore store, ProgressLine progress) {
        var time = backup.time();
        try (var place = backup.open(config());
                var alone = StoreOptions.orSentence(() -> SoleWriter.of(store))) {
            var result = new Restore(store, place, progress, InstantSource.system()).run(time, undeletes);
            var counts = counts(result);
            var deleted = result.deleted();
            counts.put("deletedAgain", (long) deleted.size());
            progress.end();
            deleted.forEach(entity -> err().println("Deleted again: " + entity));
            result.erased()
                    .forEach(entity ->
                            err().println("Has its erased data again; repeat the command that erases it: " + entity));
            err().flush();
            var again = deleted.isEmpty()
                    ? ""
                    : ", and deleted " + counted(deleted.size(), "entity", "entities") + " again";
            report(out(), "Restored " + moment(result) + again + ",", counts, progress);
            return StartFailure.Exit.OK.code();
        }
    }

    static String moment(Restore.Result result) {
        return "all commands until " + result.earliest() + " and none after " + result.latest();
    }

    static Map<String, Long> counts(Restore.Result result) {
        var counts = new LinkedHashMap<String, Long>();
        counts.put("events", result.totals().events());
        counts.put("earliestMillis", result.earliest().toEpochMilli());
        counts.put("latestMillis", result.latest().toEpochMilli());
        return counts;
    }
}
