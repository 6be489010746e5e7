package dev.parvi.core.backup;

import static dev.parvi.core.backup.MergedFiles.firstOf;
import static dev.parvi.core.backup.MergedFiles.groupOf;
import static dev.parvi.core.backup.MergedFiles.lastOf;

import dev.parvi.core.copy.TransferFailure;
import dev.parvi.protobuf.BackupBase;
import dev.parvi.protobuf.BackupState;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Deletes the expired files of a backup and merges its small ones. Each step takes about one request, so that cuts go on between them. Not
 * thread-safe.
 *
 * <p>A file is deleted only after it was read back from its group, and groups are merged in order. So a crash or a second writer loses nothing, and
 * only the newest group can be unfinished. That group remains when it has expired: the search for the last file begins behind it.
 */
final class BackupUpkeep {
    private final BackupFiles files;
    private final BackupState.Builder state;
    private final SortedMap<Long, byte[]> gathered = new TreeMap<>();
    private final Deque<Long> copied = new ArrayDeque<>();
    private long newest;
    private boolean isNewestChecked;
    private long nextGathered;
    private long expiringGroup = -1;
    private Set<Long> expiringMerged = Set.of();

    /** @param state the owner's state, in which this records how far the files are deleted */
    BackupUpkeep(BackupFiles files, BackupState.Builder state) {
        this.files = files;
        this.state = state;
        this.newest = files.access("cannot be read", files.merged()::newest);
    }

    /** Removes the bases from the state that no moment since this time needs, except for the newest {@code basesMin}. */
    static void expire(BackupState.Builder state, long sinceMillis, int basesMin) {
        while (state.getBasesCount() > basesMin && isCompleteAt(state.getBases(1), sinceMillis)) state.removeBases(0);
    }

    private static boolean isCompleteAt(BackupBase base, long millis) {
        return base.getLast() > 0 && base.getTimeMillis() <= millis;
    }

    /** Deletes the oldest expired file, which needs no free space. Returns false if there is none. */
    boolean deleteNext() {
        var number = state.getDeletedTo() + 1;
        if (state.getBasesCount() == 0 || number >= state.getBases(0).getFirst()) return false;
        return files.access("has old files that cannot be deleted", () -> {
            var group = groupOf(number);
            if (group != expiringGroup) expiringMerged = group < newest ? mergedIn(group) : Set.of();
            expiringGroup = group;
            if (!expiringMerged.contains(number)) files.place().delete(number);
            if (number == lastOf(group) && group < newest) files.merged().delete(group);
            state.setDeletedTo(number);
            return true;
        });
    }

    /** Takes the next step of merging. Returns false if there is none. */
    boolean mergeNext() {
        return files.access("has small files that cannot be merged", () -> {
            if (!isNewestChecked) finishNewest();
            else if (!copied.isEmpty()) files.place().delete(copied.remove());
            else return gatherNext();
            return true;
        });
    }

    /** Takes steps of merging up to one after which another writer would repeat none. Returns false if there is none. */
    boolean mergeGroup() {
        while (mergeNext()) if (isNewestChecked && gathered.isEmpty() && copied.isEmpty()) return true;
        return false;
    }

    private void finishNewest() throws IOException {
        if (newest > 0 && lastOf(newest - 1) <= state.getDeletedTo()) deleteIfMerged(newest - 1);
        if (newest >= 0) copied.addAll(mergedIn(newest));
        if (!copied.isEmpty() && !files.place().has(copied.getLast())) copied.clear();
        isNewestChecked = true;
    }

    /** In a versioned bucket, deleting a missing file would add a delete marker. */
    private void deleteIfMerged(long group) throws IOException {
        if (files.merged().has(group)) files.merged().delete(group);
    }

    /** The last complete group is left alone, so that a writer which is a moment behind finds its number taken. */
    private boolean gatherNext() throws IOException {
        var lastDue = groupOf(state.getNumber()) - 2;
        if (newest >= lastDue) return false;
        var kept = state.getBases(0).getFirst();
        var group = Math.max(newest + 1, Math.min(groupOf(kept), lastDue));
        gathered.headMap(kept).clear();
        nextGathered = Math.max(nextGathered, Math.max(firstOf(group), kept));
        if (nextGathered <= lastOf(group)) gather(nextGathered++);
        else merge(group);
        return true;
    }

    private void gather(long number) throws IOException {
        files.place().read(number).filter(bytes -> bytes.length > 0).ifPresent(bytes -> gathered.put(number, bytes));
        while (gathered.values().stream().mapToLong(bytes -> bytes.length).sum() > MergedFiles.GROUP_BYTES_MAX)
            gathered.entrySet().stream()
                    .max(Comparator.comparingInt(file -> file.getValue().length))
                    .map(Map.Entry::getKey)
                    .ifPresent(gathered::remove);
    }

    private void merge(long group) throws IOException {
        files.merged().create(group, gathered);
        gathered.clear();
        if (newest >= 0 && lastOf(newest) <= state.getDeletedTo())
            files.merged().delete(newest);
        newest = group;
        isNewestChecked = false;
    }

    private Set<Long> mergedIn(long group) throws IOException {
        try {
            return files.merged().read(group).keySet();
        } catch (TransferFailure.Damage damaged) {
            return Set.of();
        }
    }
}
