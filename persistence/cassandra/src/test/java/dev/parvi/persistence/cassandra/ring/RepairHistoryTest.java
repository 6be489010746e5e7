package dev.parvi.persistence.cassandra.ring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RepairHistoryTest {
    private static final Map<String, String> FULL =
            Map.of("incremental", "false", "forceRepair", "false", "pullRepair", "false", "paxosOnly", "false");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "(-5,0] (0,7] (7,-5] | true",
                "(3,3] | true",
                "(-5,2] (0,7] (1,2] (6,-4] | true",
                "(-9223372036854775808,0] (0,-9223372036854775808] | true",
                "(-5,0] (0,7] | false",
                "(-5,0] (1,7] (7,-5] | false",
                "(7,-5] | false",
                "'' | false"
            })
    void ranges_add_up_to_the_ring(String ranges, boolean isCovered) {
        assertThat(latest(full(5, ranges)).equals(TokenMap.of(new RingSource.Repaired(5, 5))))
                .isEqualTo(isCovered);
    }

    @Test
    void a_range_counts_with_the_earliest_of_the_last_repairs_of_its_tables() {
        var events = latest(full(7, "(0,10]"), new RepairHistory.Repair(9, false, Set.of("(5,20]")), full(3, "(0,20]"));
        var both = RepairHistory.ofBoth(events, latest(full(8, "(0,15]")));

        assertThat(LongStream.of(0, 1, 6, 11, 16).mapToObj(both::at))
                .containsExactly(
                        RingSource.Repaired.NEVER,
                        new RingSource.Repaired(7, 7),
                        new RingSource.Repaired(7, 8),
                        new RingSource.Repaired(3, 8),
                        RingSource.Repaired.NEVER);
    }

    @ParameterizedTest
    @CsvSource({
        "primaryRange, true, true",
        "dataCenters, 'west,east', true",
        "dataCenters, west, false",
        "hosts, first, false",
        "incremental, true, true",
        "forceRepair, true, false",
        "pullRepair, true, false",
        "paxosOnly, true, false"
    })
    void a_repair_counts_only_with_all_voting_replicas(String option, String value, boolean counts) {
        var options = new HashMap<>(FULL);
        options.put(option, value);

        assertThat(RepairHistory.hasAllReplicas(options, Optional.of("east"))).isEqualTo(counts);
    }

    private static RepairHistory.Repair full(long begunMillis, String ranges) {
        return new RepairHistory.Repair(begunMillis, true, Set.of(ranges.split(" ")));
    }

    private static TokenMap<RingSource.Repaired> latest(RepairHistory.Repair... repairs) {
        return RepairHistory.latest(List.of(repairs));
    }
}
