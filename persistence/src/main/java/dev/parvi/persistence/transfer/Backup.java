package dev.parvi.persistence.transfer;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.LostCursor;
import dev.parvi.protobuf.BackupBase;
import dev.parvi.protobuf.BackupState;
import dev.parvi.protobuf.ExportBlock;
import dev.parvi.protobuf.ExportCheckpoint;
import dev.parvi.protobuf.ExportCut;
import dev.parvi.protobuf.ExportFooter;
import dev.parvi.protobuf.ExportHeader;
import dev.parvi.protobuf.StoreRole;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a continuous backup: a base with the histories of all entities, and then a file for each cut. From time to time, a new base is copied between
 * the cuts, so that old files can expire. Each file has all that another process needs to continue. Not thread-safe.
 *
 * <p>Files are created only if their number is free. Of two writers, the slower one therefore fails.
 */
public final class Backup implements ContinuousCopy {
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger(Backup.class);
    private static final int FILE_BYTES = 8 << 20;
    private static final long LISTING_NANOS = Duration.ofSeconds(1).toNanos();

    /** A file is written at least this often, which shows that the backup is in use. */
    private static final Duration HEARTBEAT = Duration.ofSeconds(20);

    /** A copy of the store takes the backup over only after this silence. A rehearsal with the settings of production must not do so. */
    private static final Duration ABANDONED = HEARTBEAT.multipliedBy(3);

    /** A restore reads each file since the base. A new base begins after this many, and one more for each 100 KB of the last. */
    private static final long FILES_MAX = 20_000;

    private static final long BASE_BYTES_A_FILE = 100_000;

    /** As many are kept anyway. They also remain after a long outage, and if the clock jumps ahead. */
    private static final int BASES_MIN = 3;

    private static final Duration CLOCK_ERROR_MAX = Duration.ofMinutes(10);
    private static final int EXPIRED_MAX = 50;

    private final EventStore store;
    private final BackupFiles files;
    private final Duration keep;
    private final Progress progress;
    private final InstantSource clock;
    private final BackupState.Builder state;
    private final CopyClaim claim;
    private final ByteArrayOutputStream content = new ByteArrayOutputStream();
    private ExportFile.@Nullable Writer file;
    private StoreReader reader;
    private long firstFile;

    /** Set when a file could not be created. Other threads must not store the files after it. */
    private @Nullable RuntimeException failed;

    /**
     * Continues the backup in this place, or begins one. Throws {@link Conflict} if it is that of another store.
     *
     * @param keep how far back cuts can be restored
     */
    public Backup(EventStore store, BackupPlace place, Duration keep, Progress progress, InstantSource clock) {
        this.store = store;
        this.files = new BackupFiles(place);
        this.keep = keep;
        this.progress = progress;
        this.clock = clock;
        Seal.requireOpen(store);
        var role = RoleChanges.ofSource(store);
        var range = files.range();
        firstFile = range.map(BackupPlace.Range::first).orElse(1L);
        state = range.map(found -> files.state(found.last()).toBuilder()).orElseGet(BackupState::newBuilder);
        var continues = role.getId().equals(state.getStoreId()) && role.getGeneration() == state.getGeneration();
        if (range.isPresent() && !continues) requireSuccessor(role);
        state.setStoreId(role.getId()).setGeneration(role.getGeneration());
        claim = new CopyClaim(store, "backup:" + place, state.getCut(), clock);
        reader = continues ? readerFrom(state.getCheckpoint()) : startAnew();
    }

    private void requireSuccessor(StoreRole role) {
        var subject = "The backup in " + files.place();
        if (!RoleChanges.familyOf(role.getId()).equals(RoleChanges.familyOf(state.getStoreId())))
            throw new Conflict(subject + " is that of another store: choose an empty location");
        if (role.getGeneration() < state.getGeneration())
            throw new Conflict(subject + " is that of a store that has replaced this one: choose an empty location");
        if (!role.getId().equals(state.getStoreId()) && clock.millis() - state.getTimeMillis() < ABANDONED.toMillis())
            throw new Conflict(
                    subject
                            + " was written less than a minute ago, by another copy of this store: stop that one, or choose an empty location");
    }

    private StoreReader readerFrom(ExportCheckpoint checkpoint) {
        return new StoreReader(store, "", this::write, progress, clock, checkpoint);
    }

    /** Begins a base that does not follow the changes so far. */
    private StoreReader startAnew() {
        file = null;
        if (state.getBasesCount() > 0 && base().getLast() == 0) state.removeBases(state.getBasesCount() - 1);
        state.addBasesBuilder().setFirst(state.getNumber() + 1);
        return readerFrom(StoreReader.start(store, ""));
    }

    private BackupBase.Builder base() {
        return state.getBasesBuilder(state.getBasesCount() - 1);
    }

    /** Returns whether nothing that is stored now can be restored before a base is complete. */
    private boolean isCopyingBase() {
        return base().getLast() == 0 && !base().getContinues();
    }

    @Override
    public Duration pause() {
        return PAUSE;
    }

    @Override
    public Optional<Instant> advance() {
        try {
            var begunNanos = System.nanoTime();
            while (reader.isListing() && System.nanoTime() - begunNanos < LISTING_NANOS) reader.listPage();
            return claim.onAdvanced(reader.isListing() && isCopyingBase() ? Optional.empty() : Optional.of(cut()));
        } catch (LostCursor lost) {
            LOG.warn("The backup in {} copies the whole store again, because {}", files.place(), lost.reason());
            reader.close();
            reader = startAnew();
            return Optional.empty();
        }
    }

    private Instant cut() {
        if (state.getTimeMillis() - clock.millis() > CLOCK_ERROR_MAX.toMillis())
            throw new Conflict(
                    "The backup in " + files.place() + " has a file from " + Instant.ofEpochMilli(state.getTimeMillis())
                            + ": correct the clock of this machine, or choose an empty location");
        var cut = reader.cut();
        if (cut.getGeneration() != state.getGeneration())
            throw new TransferFailure("The store was restored while its backup was running");
        var endsBase = base().getLast() == 0 && !reader.isListing();
        var isDue = clock.millis() - state.getTimeMillis() >= HEARTBEAT.toMillis();
        if (isDue) Seal.requireOpen(store);
        if (file != null || endsBase || isDue || cut.hasCatalog()) {
            open().write(ExportBlock.newBuilder().setCut(cut).build());
            if (endsBase) base().setLast(state.getNumber() + 1).setTimeMillis(now());
            while (state.getBasesCount() > BASES_MIN && hasExpiredBefore(state.getBases(1))) state.removeBases(0);
            finish(cut);
        }
        deleteExpired();
        if (base().getLast() > 0 && needsBase()) {
            state.addBasesBuilder().setFirst(state.getNumber() + 1).setContinues(true);
            reader.listAgain();
        }
        return Instant.ofEpochMilli(cut.getEarliestMillis());
    }

    private boolean hasExpiredBefore(BackupBase base) {
        return base.getLast() > 0 && base.getTimeMillis() <= clock.millis() - keep.toMillis();
    }

    private boolean needsBase() {
        return clock.millis() - base().getTimeMillis() >= keep.toMillis() / 2
                || state.getNumber() - base().getLast() > FILES_MAX + base().getBytes() / BASE_BYTES_A_FILE;
    }

    /** Deletes the oldest files first, so that the numbers never have a gap. */
    private void deleteExpired() {
        try {
            var end = Math.min(state.getBases(0).getFirst(), firstFile + EXPIRED_MAX);
            while (firstFile < end) files.place().delete(firstFile++);
        } catch (IOException failure) {
            throw files.failed("has old files that cannot be deleted", failure);
        }
    }

    private synchronized void write(ExportBlock block) {
        open().write(block);
        if (block.hasEvents()) base().setBytes(base().getBytes() + block.getSerializedSize());
        if (content.size() >= FILE_BYTES) finish(null);
    }

    private ExportFile.Writer open() {
        if (file == null) {
            content.reset();
            file = ExportFile.Writer.begin(content);
            // The id distinguishes this file from that of another writer with the same content.
            var header = ExportHeader.newBuilder()
                    .setIsBackup(true)
                    .setId(UUID.randomUUID().toString())
                    .setTimeMillis(now());
            file.write(ExportBlock.newBuilder().setHeader(header).build());
        }
        return file;
    }

    private long now() {
        return Math.max(state.getTimeMillis(), clock.millis());
    }

    private void finish(@Nullable ExportCut cut) {
        var out = open();
        file = null;
        var endsBase = base().getLast() == state.getNumber() + 1;
        state.setNumber(state.getNumber() + 1)
                .setTimeMillis(endsBase ? base().getTimeMillis() : now())
                .setCheckpoint(reader.checkpoint())
                .clearCut();
        if (cut != null) state.setCut(cut.toBuilder().clearCatalog());
        out.write(ExportBlock.newBuilder()
                .setFooter(ExportFooter.newBuilder().setBackup(state))
                .build());
        out.flush();
        try {
            create(state.getNumber(), content.toByteArray());
        } catch (RuntimeException failure) {
            failed = failure;
            throw failure;
        }
    }

    private void create(long number, byte[] bytes) {
        if (failed != null) throw failed;
        var place = files.place();
        try {
            // A repeated request may find the file that its first attempt has stored.
            if (!place.create(number, bytes)
                    && !Arrays.equals(bytes, place.read(number).orElse(null)))
                throw new Conflict(
                        "Another process writes the backup in " + place + ": stop it, or choose another location");
        } catch (IOException failure) {
            throw files.failed("cannot be written", failure);
        }
    }

    @Override
    public void close() {
        reader.close();
    }
}
