package dev.parvi.testkit;

import static dev.parvi.testkit.errands.Jar.note;
import static java.time.Duration.ofHours;

import dev.parvi.entity.Retry;
import dev.parvi.process.ProcessContext;
import dev.parvi.protobuf.ProcessInfo.Status;
import dev.parvi.testkit.errands.Errand;
import dev.parvi.testkit.errands.ErrandClient;
import dev.parvi.testkit.errands.Jar;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Runs the functions of a test as errands in memory. */
abstract class ErrandFixture {
    static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    static final Retry PATIENT = Retry.forever().within(ofHours(5));

    final Errand errand = new Errand((request, process) -> request);
    final InMemoryEntities entities =
            InMemoryEntities.of(Clock.fixed(START, ZoneOffset.UTC), new Jar()).with(errand);
    final ErrandClient.BlockingErrandClient errands = ErrandClient.blocking(entities);
    final List<String> log = new ArrayList<>();

    final void release(Consumer<ProcessContext> function) {
        errand.replace((request, process) -> {
            function.accept(process);
            return request;
        });
    }

    final void start(String... ids) {
        for (var id : ids) errands.start(id, note(id, 0));
    }

    final Status statusOf(String id) {
        return errands.get(id).getStatus();
    }

    /** Adds the text to the log, with the seconds since the start. */
    final String mark(String text) {
        log.add(text + " at " + Duration.between(START, entities.now()).toSeconds());
        return text;
    }
}
