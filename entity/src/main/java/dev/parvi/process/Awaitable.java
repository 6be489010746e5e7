package dev.parvi.process;

import com.google.protobuf.Message;
import java.time.Instant;

/** Something that {@link ProcessContext#first} can wait for: a constant such as {@code ON_APPROVE} of the generated class, or {@link ProcessContext#until}. */
public sealed interface Awaitable {
    /** A signal of the process. Generated classes create it. */
    record Signal(String rpc, Message prototype) implements Awaitable {}

    /** A time. */
    record Until(Instant time) implements Awaitable {}
}
