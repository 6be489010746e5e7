package dev.parvi.testkit;

import org.junit.jupiter.api.Tag;

@Tag("seeds")
final class LongSimulationTest extends SimulationTest {
    @Override
    int seeds() {
        return 10 * SEEDS;
    }
}
