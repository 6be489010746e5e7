package dev.parvi.persistence.cassandra.ring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    void repairs_must_cover_all_tokens(String ranges, boolean isCovered) {
        assertThat(RepairHistory.coverAllTokens(List.of(ranges.split(" ")))).isEqualTo(isCovered);
    }

    @ParameterizedTest
    @CsvSource({
        "primaryRange, true, true",
        "dataCenters, 'west,east', true",
        "dataCenters, west, false",
        "hosts, first, false",
        "incremental, true, false",
        "forceRepair, true, false",
        "pullRepair, true, false",
        "paxosOnly, true, false"
    })
    void a_repair_counts_only_with_all_data_of_all_voting_replicas(String option, String value, boolean counts) {
        var options = new HashMap<>(FULL);
        options.put(option, value);

        assertThat(RepairHistory.isFull(options, Optional.of("east"))).isEqualTo(counts);
    }
}
