package dev.parvi.testkit;

import org.junit.jupiter.api.Tag;

@Tag("long")
final class LongSimulationTest extends SimulationTest {
    @Override
    int seeds() {
        return 10 * SEEDS;
    }
}
