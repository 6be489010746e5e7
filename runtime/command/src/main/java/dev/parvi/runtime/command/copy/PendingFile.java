package dev.parvi.runtime.command.copy;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** A file that gets its name only when it is complete and on disk. */
final class PendingFile implements AutoCloseable {
    private final Path target;
    private final Path part;
    private final FileOutputStream out;

    PendingFile(Path target) throws IOException {
        this.target = target.toAbsolutePath();
        this.part = this.target.resolveSibling("." + target.getFileName() + "." + UUID.randomUUID() + ".part");
        this.out = new FileOutputStream(part.toFile());
        part.toFile().deleteOnExit();
    }

    OutputStream stream() {
        return out;
    }

    void publish(CopyOption... options) throws IOException {
        out.getFD().sync();
        out.close();
        Files.move(part, target, options);
        try (var folder = FileChannel.open(target.resolveSibling("."))) {
            folder.force(true);
        } catch (AccessDeniedException unsupported) {
            // Windows cannot open a folder.
        }
    }

    @Override
    public void close() throws IOException {
        out.close();
        Files.deleteIfExists(part);
    }
}
