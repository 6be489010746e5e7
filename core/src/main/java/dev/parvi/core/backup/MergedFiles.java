package dev.parvi.core.backup;

import dev.parvi.core.copy.TransferFailure;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The small files of a backup, merged into one for each <i>group</i> of consecutive numbers. {@code export.proto} describes the format.
 *
 * <p>The number of a file gives the name of its group, so a reader lists nothing. The names descend: a listing finds the newest group first, and not
 * after the delete markers of all expired ones.
 */
record MergedFiles(BackupPlace place) {
    static final int GROUP_FILES = 256;

    /** The files of a group that do not fit remain on their own. */
    static final int GROUP_BYTES_MAX = 16 << 20;

    static long groupOf(long number) {
        return (number - 1) / GROUP_FILES;
    }

    static long firstOf(long group) {
        return group * GROUP_FILES + 1;
    }

    static long lastOf(long group) {
        return (group + 1) * GROUP_FILES;
    }

    private static long numberOf(long group) {
        return BackupPlace.NUMBER_MAX - group;
    }

    /** Returns the newest group, or -1. */
    long newest() throws IOException {
        return BackupPlace.NUMBER_MAX - place.first().orElse(numberOf(-1));
    }

    boolean has(long group) throws IOException {
        return place.has(numberOf(group));
    }

    /** Returns the contents by number: none if the group is not merged. Throws {@link TransferFailure.Damage}. */
    SortedMap<Long, byte[]> read(long group) throws IOException {
        var files = new TreeMap<Long, byte[]>();
        var stored = place.read(numberOf(group));
        if (stored.isEmpty()) return files;
        try (var in = new DataInputStream(
                new BufferedInputStream(new GZIPInputStream(new ByteArrayInputStream(stored.get()))))) {
            for (var left = in.readInt(); left > 0; left--) files.put(in.readLong(), in.readNBytes(in.readInt()));
            // Reading the end compares the checksum.
            if (in.read() < 0 && files.keySet().stream().allMatch(number -> groupOf(number) == group)) return files;
            throw damaged(group);
        } catch (IOException | IllegalArgumentException damaged) {
            throw damaged(group);
        }
    }

    private TransferFailure.Damage damaged(long group) {
        return new TransferFailure.Damage(
                "The file " + BackupPlace.nameOf(numberOf(group)) + " of the backup in " + place + " is damaged");
    }

    /** Changes nothing if the group is merged already. */
    void create(long group, SortedMap<Long, byte[]> files) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(new GZIPOutputStream(bytes))) {
            out.writeInt(files.size());
            for (var file : files.entrySet()) {
                out.writeLong(file.getKey());
                out.writeInt(file.getValue().length);
                out.write(file.getValue());
            }
        }
        place.create(numberOf(group), bytes.toByteArray());
    }

    void delete(long group) throws IOException {
        place.delete(numberOf(group));
    }
}
