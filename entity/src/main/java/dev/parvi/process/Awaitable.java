package dev.parvi.process;

import com.google.protobuf.Message;
import java.time.Instant;

/** Something that {@link ProcessContext#first} can wait for: a constant such as {@code ON_APPROVE} of the generated class, {@link ProcessContext#until}, or a {@link Task}. */
public sealed interface Awaitable permits Awaitable.Signal, Awaitable.Until, Task {
    /** A signal of the process. Generated classes create it. */
    record Signal(String rpc, Message prototype) implements Awaitable {}

    /** A time. */
    record Until(Instant time) implements Awaitable {}
}
