package dev.parvi.testkit;

import static dev.parvi.testkit.errands.Jar.note;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.entity.EventContext;
import dev.parvi.entity.Limit;
import dev.parvi.entity.Retry;
import dev.parvi.protobuf.ProcessInfo.Status;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.testkit.errands.Errand;
import dev.parvi.testkit.errands.ErrandClient;
import dev.parvi.testkit.errands.ErrandEntity;
import dev.parvi.testkit.errands.Jar;
import dev.parvi.testkit.errands.JarClient;
import dev.parvi.testkit.errands.JarConsumer;
import dev.parvi.testkit.errands.Note;
import dev.parvi.testkit.errands.Summons;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the steps of processes and of a consumer under one limit and all faults, and judges them at the provider. */
@Tag("unit")
final class LimitSimulationTest {
    private static final int SEEDS = 30;
    private static final Duration REQUEST = ofMillis(500);
    private static final Limit PROVIDER = Limit.named("provider");

    @Test
    void each_step_runs_once_and_the_provider_gets_no_more_than_its_limit() {
        simulation(PROVIDER.atOnce(1).per(3, ofSeconds(3))).run(SEEDS);
    }

    @Test
    void too_many_requests_at_once_are_found() {
        assertThatThrownBy(() -> simulation(PROVIDER.atOnce(2)).run(SEEDS)).hasMessageContaining("but accepts 1");
    }

    @Test
    void too_many_requests_in_a_time_are_found() {
        assertThatThrownBy(() -> simulation(PROVIDER.atOnce(1)).run(SEEDS)).hasMessageContaining("but accepts 3");
    }

    private static Simulation simulation(Limit limit) {
        var provider = new SimulatedProvider().accepts(1, REQUEST).accepts(3, ofSeconds(3));
        var retry = Retry.forever().limitedBy(limit);
        var errand = new Errand((request, process) -> {
            var run = process.id() + " " + request.getAmount();
            process.status(request);
            process.all(Stream.of("a", "b")
                    .map(item -> process.startStep("charge", item, retry, key -> provider.call(key, run + item)))
                    .toList());
            JarClient.blocking(process).add("till", note(run, 1));
            return request.getAmount() == 0 ? request : process.continueWith(note("", 0));
        });
        return Simulation.of(new Jar())
                .with(errand, new Receipts(provider, retry))
                .provider(provider)
                .stepTakes("charge", REQUEST)
                .clients((client, random) -> ErrandClient.of(client)
                        .summon(
                                "e" + random.nextInt(3),
                                Summons.newBuilder().setRequest(note("", 1)).build()))
                .invariant(world -> {
                    var processes = world.states(ErrandEntity.TYPE).values();
                    assertThat(processes).map(ProcessState::getStatus).containsOnly(Status.COMPLETED);
                    assertThat(provider.executed()).hasSize(6 * processes.size());
                });
    }

    private static final class Receipts extends JarConsumer {
        private final SimulatedProvider provider;
        private final Retry retry;

        Receipts(SimulatedProvider provider, Retry retry) {
            this.provider = provider;
            this.retry = retry;
        }

        @Override
        protected void added(Note event, EventContext context) {
            context.once("charge", Boolean.class, retry, () -> {
                provider.call(context.key(), "receipt " + event.getText());
                return true;
            });
        }
    }
}
