package dev.parvi.core.copy;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.parvi.protobuf.ExportBlock;
import dev.parvi.protobuf.ExportCheckpoint;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.CRC32C;

/** Reads and writes the blocks that {@code export.proto} describes. */
public final class ExportFile {
    private static final byte[] MAGIC = "PARVIEX1".getBytes(StandardCharsets.US_ASCII);
    private static final int FRAME_BYTES = 2 * Integer.BYTES;
    /** Larger than any event that a store accepts. */
    private static final int BLOCK_BYTES_MAX = 256 << 20;

    private static final int BUFFER_BYTES = 1 << 16;

    private ExportFile() {}

    private static int checksum(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes, 0, bytes.length);
        return (int) crc.getValue();
    }

    /** Appends blocks. Throws {@link UncheckedIOException} if that fails. */
    public static final class Writer implements AutoCloseable {
        private final DataOutputStream out;

        private Writer(OutputStream out) {
            this.out = new DataOutputStream(new BufferedOutputStream(out, BUFFER_BYTES));
        }

        public static Writer begin(OutputStream out) {
            var writer = new Writer(out);
            unchecked(() -> writer.out.write(MAGIC));
            return writer;
        }

        /** Continues at this position and removes the rest of the file. */
        static Writer resume(Path file, long position) throws IOException {
            try (var channel = Files.newByteChannel(file, StandardOpenOption.WRITE)) {
                channel.truncate(position);
            }
            return new Writer(Files.newOutputStream(file, StandardOpenOption.APPEND));
        }

        public synchronized void write(ExportBlock block) {
            var bytes = block.toByteArray();
            unchecked(() -> {
                out.writeInt(bytes.length);
                out.writeInt(checksum(bytes));
                out.write(bytes);
            });
        }

        public synchronized void flush() {
            unchecked(out::flush);
        }

        private static void unchecked(Output output) {
            try {
                output.run();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure.getMessage(), failure);
            }
        }

        private interface Output {
            void run() throws IOException;
        }

        @Override
        public void close() throws IOException {
            out.close();
        }
    }

    /** Reads blocks from the start. */
    public static final class Reader implements AutoCloseable {
        private final String name;
        private final DataInputStream in;
        private long position;

        private Reader(String name, InputStream in) {
            this.name = name;
            this.in = new DataInputStream(new BufferedInputStream(in, BUFFER_BYTES));
        }

        /** Throws {@link TransferFailure} if the file does not start like an export. */
        public static Reader begin(String name, InputStream in) throws IOException {
            var reader = new Reader(name, in);
            var start = reader.in.readNBytes(MAGIC.length);
            if (!Arrays.equals(start, MAGIC))
                throw new TransferFailure(name + " is not an export of a store" + causeOf(start));
            reader.position = MAGIC.length;
            return reader;
        }

        private static String causeOf(byte[] start) {
            var hex = HexFormat.of().formatHex(start);
            if (hex.matches("(1f8b|504b0304|28b52ffd|fd377a58|425a68|377abcaf).*"))
                return ": it is compressed; unpack it first";
            return hex.matches("(fffe|feff|efbbbf).*")
                    ? ": it was saved as text, as PowerShell's > does; give parvi export the name of the file"
                    : "";
        }

        /**
         * Returns the next block, or an empty result at the end or where the writer was interrupted. Throws {@link TransferFailure} if the
         * block is damaged.
         */
        public Optional<ExportBlock> next() throws IOException {
            try {
                var length = in.readInt();
                var checksum = in.readInt();
                if (length < 0 || length > BLOCK_BYTES_MAX) throw damaged();
                var bytes = in.readNBytes(length);
                if (bytes.length < length) return Optional.empty();
                if (checksum(bytes) != checksum) throw damaged();
                position += FRAME_BYTES + length;
                return Optional.of(ExportBlock.parseFrom(bytes));
            } catch (EOFException end) {
                return Optional.empty();
            } catch (InvalidProtocolBufferException unknown) {
                throw damaged();
            }
        }

        /** Returns the position in the file after the last block that was read. */
        long position() {
            return position;
        }

        private TransferFailure damaged() {
            return new TransferFailure(name + " is damaged at byte " + position + ": a checksum does not match");
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }

    /**
     * The state of an interrupted export.
     *
     * @param position the end of the last checkpoint
     */
    record Interruption(long position, String prefix, ExportCheckpoint checkpoint) {
        /** Throws {@link TransferFailure} if the file is complete, or is not an export that can be resumed. */
        static Interruption in(Path file) throws IOException {
            try (var reader = Reader.begin(file.toString(), Files.newInputStream(file))) {
                var prefix = "";
                var position = 0L;
                var last = ExportCheckpoint.getDefaultInstance();
                for (var block = reader.next(); block.isPresent(); block = reader.next()) {
                    if (block.get().hasFooter()) throw new TransferFailure(file + " is already complete");
                    if (block.get().hasHeader()
                            && !OlderExports.hasCut(block.get().getHeader()))
                        throw new TransferFailure(
                                file + " has no id, so it cannot be resumed: remove it, and export again");
                    if (block.get().hasHeader())
                        prefix = block.get().getHeader().getPrefix();
                    if (!block.get().hasCheckpoint()) continue;
                    last = block.get().getCheckpoint();
                    position = reader.position();
                }
                if (position == 0) throw new TransferFailure(file + " has no complete block: remove it");
                return new Interruption(position, prefix, last);
            }
        }
    }
}
