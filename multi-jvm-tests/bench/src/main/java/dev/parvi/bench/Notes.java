package dev.parvi.bench;

import com.google.protobuf.Empty;
import com.google.protobuf.util.Timestamps;
import dev.parvi.client.Command;
import dev.parvi.client.ParviClient;
import dev.parvi.samples.sensors.Reading;
import java.util.function.Supplier;

/** Readings for the sample {@code sensor}. */
final class Notes {
    private Notes() {}

    static Command<?> of(ParviClient client, int sensor) {
        var reading = Reading.newBuilder().setCelsius(4).setTime(Timestamps.fromMillis(System.currentTimeMillis()));
        return client.command("sensor", "s" + sensor, "report", reading.build(), Empty.getDefaultInstance());
    }

    /** Sends calls in one batch. Throws if one of them fails. */
    static void sendBatch(ParviClient client, int size, Supplier<Command<?>> calls) {
        var batch = client.batch();
        for (var n = 0; n < size; n++) {
            var _ = batch.add(calls.get());
        }
        var failures = batch.send();
        if (!failures.isEmpty()) throw failures.getFirst();
    }
}
