package dev.parvi.persistence.cassandra.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the seeds of {@link StoreRun}, and shows that they find a store from which a mechanism is taken out. */
@Tag("unit")
public final class StoreSimulationTest {
    private static final int SEEDS = 500;

    @Test
    void the_guarantees_of_appends_and_of_the_feed_hold() {
        var range = System.getProperty(Simulation.SEEDS, "1.." + SEEDS).split("\\.\\.", -1);
        LongStream.rangeClosed(Long.parseLong(range[0]), Long.parseLong(range[1]))
                .forEach(StoreSimulationTest::runSeed);
    }

    @ParameterizedTest
    @CsvSource({
        "NO_FENCES, has two events|is lost",
        "NO_ANNOUNCEMENT_OF_LATE_FIRST_APPENDS, but the feed lacks it",
        "END_BEFORE_OPEN_EPOCHS, comes after the end of the feed",
        "NO_WATERMARKS, is delivered again"
    })
    void a_flaw_is_found(Flaw flaw, String violation) {
        var found = LongStream.rangeClosed(1, SEEDS)
                .mapToObj(seed -> StoreRun.execute(seed, flaw, null))
                .filter(Objects::nonNull)
                .map(AssertionError::getMessage)
                .filter(Pattern.compile(violation).asPredicate())
                .findFirst();
        assertThat(found).isPresent();
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "ONE_TO_THREE_REPLICAS",
                "THREE_TO_SIX_REPLICAS",
                "REPLACEMENT",
                "REPLACEMENT_AT_THE_SAME_ADDRESS",
                "REMOVENODE"
            })
    @Tag("seeds")
    void a_change_of_the_ring_that_is_noticed_late_or_never_loses_events(RingChange change) {
        for (var flaw : List.of(Flaw.UNSEEN_RING_CHANGES, Flaw.LATE_RING_CHANGES))
            assertThat(LongStream.rangeClosed(1, SEEDS)
                            .mapToObj(seed -> StoreRun.execute(seed, flaw, change, null))
                            .filter(Objects::nonNull)
                            .map(AssertionError::getMessage)
                            .filter(Pattern.compile("has two events|is lost").asPredicate())
                            .findFirst())
                    .as(flaw.name())
                    .isPresent();
    }

    @Test
    void a_seed_repeats_exactly() {
        for (var seed = 1; seed <= 10; seed++)
            assertThat(trace(seed)).isNotEmpty().isEqualTo(trace(seed));
    }

    public static void runSeed(long seed) {
        var violation = StoreRun.execute(seed, Flaw.NONE, null);
        if (violation != null)
            throw new AssertionError("seed " + seed + ": " + violation.getMessage() + "\n" + trace(seed), violation);
    }

    private static String trace(long seed) {
        var lines = new ArrayList<String>();
        var unused = StoreRun.execute(seed, Flaw.NONE, lines);
        return String.join("\n", lines);
    }
}
