package dev.parvi.testkit;

import org.junit.jupiter.api.Tag;

@Tag("seeds")
final class LongRetentionSimulationTest extends RetentionSimulationTest {
    @Override
    int seeds() {
        return 600;
    }
}
