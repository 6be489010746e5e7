package dev.parvi.core.backup;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ObjLongConsumer;

/**
 * Checks again and again the files that the newest cut of a backup needs. Three rounds run side by side, because reading a large backup takes hours:
 * one looks for the first file, which a clean-up removes first, one for all files, and one reads them. Not thread-safe.
 */
final class ChainCheck {
    private static final Duration PAUSE_MIN = Duration.ofSeconds(10);
    private static final Duration READING_MAX = Duration.ofSeconds(10);

    /** The pause after a round, as a multiple of the time that it has taken. */
    private static final int PAUSE_FACTOR = 100;

    private final BackupPlace place;
    private final InstantSource clock;
    private final List<Round> rounds;

    ChainCheck(BackupPlace place, InstantSource clock) {
        this.place = place;
        this.clock = clock;
        this.rounds = List.of(
                new Round(1, new FirstFile()),
                new Round(BackupPlace.NUMBER_MAX, BackupFiles::requirePresent),
                new Round(BackupPlace.NUMBER_MAX, BackupFiles::blocks));
    }

    /** Checks the next file of each round that is due. Returns false if none is. Throws {@link dev.parvi.core.copy.TransferFailure.Damage}. */
    boolean checkNext(long first, long last) {
        var hasChecked = false;
        for (var round : rounds) hasChecked |= round.checkNext(first, last);
        return hasChecked;
    }

    /**
     * Looks for all files, and reads as many as a short time allows. It begins anywhere, so that repeated calls read all. Throws {@link
     * dev.parvi.core.copy.TransferFailure.Damage}.
     */
    void checkAll(long first, long last) {
        if (first > last) return;
        var files = new BackupFiles(place);
        var count = last - first + 1;
        var start = ThreadLocalRandom.current().nextLong(count);
        var end = clock.instant().plus(READING_MAX);
        for (var n = 0L; n < count; n++) {
            var number = first + (start + n) % count;
            if (clock.instant().isBefore(end)) files.blocks(number);
            else files.requirePresent(number);
        }
    }

    /** Looks for a file again and again. If it is merged, its group is downloaded only once. */
    static final class FirstFile implements ObjLongConsumer<BackupFiles> {
        private long merged;

        @Override
        public void accept(BackupFiles files, long number) {
            if (number == merged
                    && files.access("cannot be read", () -> files.merged().has(MergedFiles.groupOf(number)))) return;
            files.requirePresent(number);
            merged = files.isInKnownGroup(number) ? number : 0;
        }
    }

    private final class Round {
        private final long filesMax;
        private final ObjLongConsumer<BackupFiles> check;
        private BackupFiles files = new BackupFiles(place);
        private long next;
        private long spentNanos;
        private long endedMillis;
        private long pauseMillis;

        Round(long filesMax, ObjLongConsumer<BackupFiles> check) {
            this.filesMax = filesMax;
            this.check = check;
        }

        boolean checkNext(long first, long last) {
            if (first > last || Math.abs(clock.millis() - endedMillis) < pauseMillis) return false;
            var begunNanos = System.nanoTime();
            next = Math.max(next, first);
            check.accept(files, next++);
            spentNanos += System.nanoTime() - begunNanos;
            if (next > last || next - first >= filesMax) end();
            return true;
        }

        private void end() {
            endedMillis = clock.millis();
            pauseMillis = Math.max(
                    PAUSE_MIN.toMillis(),
                    Duration.ofNanos(spentNanos * PAUSE_FACTOR).toMillis());
            // The next round must not find a group in memory.
            files = new BackupFiles(place);
            next = 0;
            spentNanos = 0;
        }
    }
}
