package dev.parvi.entity;

import com.google.protobuf.Timestamp;
import java.time.Instant;

/** Converts between the times of Java and Protobuf, for example for the field of an alarm. */
public final class Times {
    private Times() {}

    /** Returns this time for a field of a message. */
    public static Timestamp timestamp(Instant time) {
        return Timestamp.newBuilder()
                .setSeconds(time.getEpochSecond())
                .setNanos(time.getNano())
                .build();
    }

    /** Returns the time of a field. For a field that is not set, that is the beginning of 1970. */
    public static Instant instant(Timestamp time) {
        return Instant.ofEpochSecond(time.getSeconds(), time.getNanos());
    }
}
