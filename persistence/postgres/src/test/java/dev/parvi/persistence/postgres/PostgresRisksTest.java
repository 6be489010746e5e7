package dev.parvi.persistence.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PostgresRisksTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "''; no synchronous standby",
                "*; has *",
                "ANY 1 (a, *); has *",
                "Debezium; has debezium",
                "ANY 1 (a, b); 1 of 2",
                "a,b; 1 of 2",
                "FIRST 2 (a, \"b, c\", d); 2 of 3"
            })
    void a_setting_under_which_a_failover_can_lose_commits_is_a_risk(String setting, String what) {
        var risk = PostgresRisks.copies(StandbyNames.parse(setting), List.of("debezium"), false);

        assertThat(risk.getWhat()).contains(what);
        assertThat(risk.getRemedy()).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "\"db-2\"", "2 (a,b)", "ANY 1 (\"any, one\")"})
    void standbys_that_all_confirm_are_no_risk_unless_the_setting_was_cleared(String setting) {
        assertThat(PostgresRisks.copies(StandbyNames.parse(setting), List.of("debezium"), false)
                        .getRemedy())
                .isEmpty();
        assertThat(PostgresRisks.copies(StandbyNames.parse(setting), List.of(), true)
                        .getRemedy())
                .contains("synchronous_mode_strict");
    }
}
