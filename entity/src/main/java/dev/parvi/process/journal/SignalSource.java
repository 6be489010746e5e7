package dev.parvi.process.journal;

import com.google.protobuf.Message;
import java.time.Duration;
import java.util.Optional;

/** The part of a process's context that generated classes use. */
public interface SignalSource {
    <M extends Message> Optional<M> awaitSignal(String rpc, M prototype, Duration timeout);
}
