package dev.parvi.runtime.risks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.removal.Copies;
import dev.parvi.protobuf.CopyTimes;
import dev.parvi.protobuf.RetentionStatus;
import dev.parvi.protobuf.Top;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class ClusterRisksTest {
    @Test
    void a_copy_is_a_risk_if_it_is_old_or_has_no_cut() {
        var copies = CopyTimes.newBuilder()
                .putAllMillis(Map.of("backup:fresh", 999_000L, "backup:new", 999_000L, "standby:old", 1_000L))
                .putWithoutCut("backup:new", true);

        assertThat(ClusterRisks.ofCopies(new Copies(1, copies.build()), 1_000_000))
                .extracting(risk -> risk.getRemedy().isEmpty())
                .containsExactly(true, false, false);
    }

    @Test
    void silent_nodes_are_unchecked() {
        var answers = Top.newBuilder().addSilent("pekko://parvi@a:1").addSilent("pekko://parvi@b:1");

        assertThat(ClusterRisks.of(answers.build(), 0, 0, 3).get(0).getWhat()).startsWith("a:1, b:1 did not answer");
    }

    @Test
    void a_pass_that_takes_longer_than_its_data_is_kept_is_a_risk_until_one_is_faster() {
        var keep = Duration.ofSeconds(60);
        var running = RetentionStatus.newBuilder().setBegunMillis(1_000).build();
        assertThat(ClusterRisks.ofRetention("ride", keep, running, 60_000)).isEmpty();
        assertThat(ClusterRisks.ofRetention("ride", keep, running, 62_000)).hasSize(1);
        assertThat(ClusterRisks.ofRetention(
                        "ride",
                        keep,
                        running.toBuilder().setLastTookMillis(61_000).build(),
                        2_000))
                .hasSize(1);
        assertThat(ClusterRisks.ofRetention(
                        "ride", keep, running.toBuilder().setEndedMillis(2_000).build(), 62_000))
                .isEmpty();
    }
}
