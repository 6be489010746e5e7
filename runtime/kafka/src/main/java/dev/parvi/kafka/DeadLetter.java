package dev.parvi.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * A record that cannot be processed, with the reason.
 *
 * @param omitted says what was left out of the record's key, value and headers
 */
record DeadLetter(
        ConsumerRecord<byte[], byte[]> record,
        byte @Nullable [] key,
        byte @Nullable [] value,
        List<Header> headers,
        String reason,
        String omitted) {
    private static final int REASON_MAX = 1_000;
    private static final int REASON_MIN = 40;
    private static final String ORIGIN = "parvi-topic";

    DeadLetter(ConsumerRecord<byte[], byte[]> record, String reason) {
        this(
                record,
                record.key(),
                record.value(),
                List.of(record.headers().toArray()),
                reason.substring(0, Math.min(reason.length(), REASON_MAX)),
                "");
    }

    /** Returns whether the record was a dead letter already. */
    boolean isRepeated() {
        return record.headers().lastHeader(ORIGIN) != null;
    }

    /** Returns the size of the parts that can be left out. */
    long bytes() {
        return bytes(key) + bytes(value) + bytes(headers) + cuttable();
    }

    /** Returns the dead letter without its largest part. */
    DeadLetter shortened() {
        var largest = Math.max(Math.max(bytes(key), bytes(value)), Math.max(bytes(headers), cuttable()));
        if (largest == cuttable())
            return new DeadLetter(
                    record,
                    key,
                    value,
                    headers,
                    reason.substring(0, reason.length() - (int) (largest + 1) / 2),
                    omitted);
        if (largest == bytes(headers))
            return new DeadLetter(record, key, value, shorterHeaders(), reason, omitting("some headers are"));
        return largest == bytes(value)
                ? new DeadLetter(record, key, null, headers, reason, omitting("the value is"))
                : new DeadLetter(record, null, value, headers, reason, omitting("the key is"));
    }

    /** Leaves out the largest headers, until a quarter of their bytes are gone. */
    private List<Header> shorterHeaders() {
        Set<Header> dropped = Collections.newSetFromMap(new IdentityHashMap<>());
        var excess = bytes(headers) / 4;
        for (var header : headers.stream()
                .sorted(Comparator.comparingLong(each -> -bytes(List.of(each))))
                .toList()) {
            if (excess < 0) break;
            dropped.add(header);
            excess -= bytes(List.of(header));
        }
        return headers.stream().filter(header -> !dropped.contains(header)).toList();
    }

    private String omitting(String part) {
        return omitted.contains(part) ? omitted : omitted + " (" + part + " too long for this topic)";
    }

    private long cuttable() {
        return Math.max(0, reason.length() - REASON_MIN);
    }

    private static long bytes(byte @Nullable [] part) {
        return part == null ? 0 : part.length;
    }

    private static long bytes(List<Header> some) {
        return some.stream()
                .mapToLong(header -> 2 + header.key().length() + bytes(header.value()))
                .sum();
    }

    /** Returns the record for the dead-letter topic. It has the headers of the original record, and some that explain it. */
    ProducerRecord<byte[], byte[]> to(String topic, boolean needsKey) {
        var place = record.topic() + "/" + record.partition() + "/" + record.offset();
        var letter = new ProducerRecord<>(
                topic, null, key == null && needsKey ? place.getBytes(UTF_8) : key, value, headers);
        add(letter, "parvi-reason", reason + omitted);
        add(letter, ORIGIN, record.topic());
        add(letter, "parvi-partition", Integer.toString(record.partition()));
        add(letter, "parvi-offset", Long.toString(record.offset()));
        return letter;
    }

    private static void add(ProducerRecord<byte[], byte[]> letter, String header, String value) {
        letter.headers().remove(header).add(header, value.getBytes(UTF_8));
    }
}
