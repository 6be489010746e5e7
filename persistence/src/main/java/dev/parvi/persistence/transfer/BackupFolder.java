package dev.parvi.persistence.transfer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.UUID;

/** A backup in a folder, which may be on a network file system. A hard link publishes each file, because a rename would replace another one. */
final class BackupFolder implements BackupPlace {
    private static final String UNFINISHED = ".unfinished-";
    private static final Duration WRITE_MAX = Duration.ofHours(1);

    private final Path folder;
    private volatile boolean hasFiles;
    private volatile boolean isSwept;

    BackupFolder(Path folder) {
        this.folder = folder;
    }

    @Override
    public boolean create(long number, byte[] content) throws IOException {
        // The folder is on a volume that is no longer mounted. A new backup would be on the local disk.
        if (number == 1 && hasFiles && range().isEmpty()) throw new IOException("its files have disappeared");
        if (number == 1) Files.createDirectories(folder);
        if (!isSwept) sweep();
        var unfinished = folder.resolve(UNFINISHED + UUID.randomUUID());
        try {
            try (var file = FileChannel.open(unfinished, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                for (var bytes = ByteBuffer.wrap(content); bytes.hasRemaining(); ) file.write(bytes);
                file.force(true);
            }
            Files.createLink(pathOf(number), unfinished);
        } catch (FileAlreadyExistsException taken) {
            return false;
        } finally {
            Files.deleteIfExists(unfinished);
        }
        hasFiles = true;
        syncNames();
        return true;
    }

    /** Removes what killed writers have left. */
    private void sweep() throws IOException {
        var old = System.currentTimeMillis() - WRITE_MAX.toMillis();
        try (var files = Files.newDirectoryStream(folder, UNFINISHED + "*")) {
            for (var file : files) if (file.toFile().lastModified() < old) Files.deleteIfExists(file);
        }
        isSwept = true;
    }

    /** Windows cannot open a folder, and needs no such sync. */
    private void syncNames() throws IOException {
        if (!folder.getFileSystem().supportedFileAttributeViews().contains("posix")) return;
        try (var names = FileChannel.open(folder, StandardOpenOption.READ)) {
            names.force(true);
        }
    }

    @Override
    public Optional<byte[]> read(long number) throws IOException {
        try {
            return Optional.of(Files.readAllBytes(pathOf(number)));
        } catch (NoSuchFileException missing) {
            return Optional.empty();
        }
    }

    @Override
    public void delete(long number) throws IOException {
        Files.deleteIfExists(pathOf(number));
    }

    @Override
    public Optional<Range> range() throws IOException {
        var numbers = new LongSummaryStatistics();
        try (var files = Files.newDirectoryStream(folder)) {
            for (var file : files) {
                var name = NAME.matcher(file.getFileName().toString());
                if (name.matches()) numbers.accept(Long.parseLong(name.group(1)));
            }
        } catch (NoSuchFileException missing) {
            return Optional.empty();
        }
        return numbers.getCount() == 0 ? Optional.empty() : Optional.of(new Range(numbers.getMin(), numbers.getMax()));
    }

    private Path pathOf(long number) {
        return folder.resolve(BackupPlace.nameOf(number));
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}
