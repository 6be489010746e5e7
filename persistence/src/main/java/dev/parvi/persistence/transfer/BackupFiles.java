package dev.parvi.persistence.transfer;

import dev.parvi.entity.util.Failures;
import dev.parvi.protobuf.BackupState;
import dev.parvi.protobuf.ExportBlock;
import dev.parvi.tasks.Daemons;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** Reads the files of a backup. Throws {@link TransferFailure} if one is missing or damaged. Thread-safe. */
record BackupFiles(BackupPlace place) {
    private static final int READ_AHEAD = 4;

    Optional<BackupPlace.Range> range() {
        try {
            return place.range();
        } catch (IOException failure) {
            throw failed("cannot be read", failure);
        }
    }

    BackupPlace.Range requireRange() {
        return range().orElseThrow(() -> new TransferFailure("There is no backup in " + place));
    }

    /** Returns the blocks of a file, the last of which has the state of the backup. */
    List<ExportBlock> blocks(long number) {
        var name = BackupPlace.nameOf(number) + " of the backup in " + place;
        try {
            var bytes = place.read(number)
                    .orElseThrow(() -> new TransferFailure.Damage("The file " + name + " is missing"));
            return parse("The file " + name, number, bytes);
        } catch (IOException failure) {
            throw failed("cannot be read", failure);
        }
    }

    private static List<ExportBlock> parse(String name, long number, byte[] bytes) throws IOException {
        var blocks = new ArrayList<ExportBlock>();
        try (var in = ExportFile.Reader.begin(name, new ByteArrayInputStream(bytes))) {
            for (var block = in.next(); block.isPresent(); block = in.next()) blocks.add(block.get());
        } catch (TransferFailure damaged) {
            throw new TransferFailure.Damage(damaged.sentence());
        }
        if (blocks.isEmpty() || stateIn(blocks).getNumber() != number)
            throw new TransferFailure.Damage(name + " is damaged: it is incomplete, or a copy of another file");
        return blocks;
    }

    BackupState state(long number) {
        return stateIn(blocks(number));
    }

    static BackupState stateIn(List<ExportBlock> file) {
        return file.get(file.size() - 1).getFooter().getBackup();
    }

    /** Passes the files to the consumer in order, and reads some ahead. */
    void forEach(LongStream numbers, Consumer<List<ExportBlock>> onFile) {
        var threads = Executors.newFixedThreadPool(READ_AHEAD, Daemons.named("parvi-backup-read"));
        try {
            var ahead = new ArrayDeque<CompletableFuture<List<ExportBlock>>>();
            for (var each = numbers.iterator(); each.hasNext() || !ahead.isEmpty(); ) {
                while (each.hasNext() && ahead.size() < READ_AHEAD) {
                    var number = each.nextLong();
                    ahead.add(CompletableFuture.supplyAsync(() -> blocks(number), threads));
                }
                onFile.accept(Failures.await(ahead.remove()));
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** Returns the state of the last file that ends at a cut and was written at or before this time. Damaged files are passed over. */
    BackupState cutAt(Instant time, BackupPlace.Range range) {
        var last = readableUpTo(range.last(), range.first(), state -> true)
                .orElseThrow(() -> new TransferFailure("No file of the backup in " + place + " is readable"));
        if (last.getBasesCount() == 0 || last.getBases(0).getLast() == 0)
            throw new TransferFailure("The backup in " + place + " has not finished its first copy of the store");
        var oldest = last.getBases(0);
        if (time.isBefore(Instant.ofEpochMilli(oldest.getTimeMillis())))
            throw new TransferFailure("The backup in " + place + " begins at "
                    + Instant.ofEpochMilli(oldest.getTimeMillis()) + ", after " + time);
        var low = oldest.getLast();
        var high = last.getNumber();
        while (low < high) {
            var middle = (low + high + 1) / 2;
            var found = readableUpTo(middle, low + 1, state -> true);
            if (found.isPresent()
                    && Instant.ofEpochMilli(found.get().getTimeMillis()).isAfter(time))
                high = found.get().getNumber() - 1;
            else low = middle;
        }
        return readableUpTo(low, oldest.getLast(), BackupState::hasCut).orElseGet(() -> state(oldest.getLast()));
    }

    private Optional<BackupState> readableUpTo(long last, long first, Predicate<BackupState> isWanted) {
        for (var number = last; number >= first; number--) {
            var found = readable(number).filter(isWanted);
            if (found.isPresent()) return found;
        }
        return Optional.empty();
    }

    private Optional<BackupState> readable(long number) {
        try {
            return Optional.of(state(number));
        } catch (TransferFailure.Damage damaged) {
            return Optional.empty();
        }
    }

    TransferFailure failed(String what, IOException cause) {
        var reason = cause instanceof FileSystemException
                ? cause.getClass().getSimpleName() + " " + cause.getMessage()
                : cause.getMessage();
        return new TransferFailure("The backup in " + place + " " + what + ": " + reason, cause);
    }
}
