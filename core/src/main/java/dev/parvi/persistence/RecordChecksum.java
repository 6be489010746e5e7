package dev.parvi.persistence;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.zip.CRC32C;

/** Computes a CRC-32C over the entity, the revision and the bytes of a record. It also detects rows that were moved. */
public final class RecordChecksum {
    private RecordChecksum() {}

    /** Converts an entity's id for {@link #of}. */
    public static byte[] entityBytes(String entity) {
        return entity.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Returns the hash by which a key is indexed. It is stored, so it must never change. Callers choose their keys: with a hash whose
     * collisions can be computed, they could make lookups slow.
     */
    public static long ofKey(String key) {
        try {
            var digest = MessageDigest.getInstance("SHA-256").digest(key.getBytes(StandardCharsets.UTF_8));
            return ByteBuffer.wrap(digest).getLong();
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java platform has SHA-256", impossible);
        }
    }

    /** Returns the checksum of one record: 32 bits, never negative. */
    public static long of(byte[] entity, long revision, byte[] record) {
        var crc = new CRC32C();
        crc.update(entity, 0, entity.length);
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(0, revision));
        crc.update(record, 0, record.length);
        return crc.getValue();
    }
}
