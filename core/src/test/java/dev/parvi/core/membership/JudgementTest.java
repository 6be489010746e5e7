package dev.parvi.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.protobuf.Eviction;
import dev.parvi.protobuf.PeerReport;
import dev.parvi.protobuf.StoreMember;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JudgementTest {
    @ParameterizedTest
    @CsvSource({"3, 1, false, false", "3, 2, true, true", "4, 2, true, false", "4, 3, true, true", "5, 2, false, false"
    })
    void half_of_the_members_can_find_a_node_gone_but_only_a_majority_proves_it(
            int size, int witnesses, boolean evicts, boolean isProven) {
        var reports = LongStream.rangeClosed(1, witnesses)
                .mapToObj(node -> from(node).addRefusing(size))
                .toArray(PeerReport.Builder[]::new);
        var judgement = judge(size, reports);

        assertThat(causes(judgement)).isEqualTo(evicts ? List.of(size + " REFUSING") : List.of());
        assertThat(evicts && judgement.isProven()).isEqualTo(isProven);
    }

    @Test
    void a_node_is_gone_only_if_no_witness_reaches_it() {
        assertThat(causes(judge(3, from(1).addUnreachable(3), from(2)))).isEmpty();
        assertThat(causes(judge(3, from(1).addUnreachable(3), from(2).addUnreachable(3), from(3))))
                .isEmpty();
        assertThat(causes(judge(3, from(1).addUnreachable(3), from(2).addUnreachable(3))))
                .containsExactly("3 UNREACHABLE");
        assertThat(causes(judge(3, from(1).addUnreachable(3), from(2).addRefusing(3))))
                .containsExactly("3 REFUSING");
    }

    @Test
    void reports_of_other_nodes_than_members_make_no_majority() {
        assertThat(causes(judge(3, from(1).addRefusing(3), from(9).addRefusing(3))))
                .isEmpty();
    }

    @Test
    void a_node_goes_for_the_store_only_while_it_lacks_it_and_one_that_has_it_has_waited() {
        var lacking = from(2).setIsStuck(true);
        var evicting = judge(3, from(1).addStuck(2), lacking);

        assertThat(causes(evicting)).containsExactly("2 WITHOUT_STORE");
        assertThat(evicting.isFinal()).isTrue();
        assertThat(evicting.isProven()).isFalse();
        assertThat(causes(judge(3, from(1).addStuck(2), from(2)))).isEmpty();
        assertThat(causes(judge(3, from(1).addStuck(2).setIsStuck(true), lacking)))
                .isEmpty();
        assertThat(causes(judge(3, from(1), lacking))).isEmpty();
    }

    @Test
    void a_link_is_broken_only_when_its_whole_tolerance_is_used() {
        assertThat(causes(judge(3, from(1).putTrouble(2, 99), from(2), from(3))))
                .isEmpty();
        assertThat(causes(judge(3, from(1).putTrouble(1, 100), from(2), from(3))))
                .isEmpty();
        assertThat(causes(judge(3, from(1).putTrouble(9, 100), from(2), from(3))))
                .isEmpty();
        assertThat(causes(judge(3, from(1).putTrouble(2, 100), from(2), from(3))))
                .containsExactly("2 BROKEN_LINKS");
    }

    @Test
    void the_end_without_the_store_goes_first_and_then_the_one_with_more_trouble() {
        var broken = from(2).putTrouble(1, 100);

        assertThat(judge(3, from(1), broken, from(3).putTrouble(1, 10)).ids()).containsExactly(1L);
        assertThat(judge(3, from(1).setIsStuck(true), broken, from(3).putTrouble(2, 90))
                        .ids())
                .containsExactly(1L);
    }

    @Test
    void the_trouble_with_an_evicted_node_does_not_count_against_the_others() {
        var judgement = judge(
                5,
                from(1).putTrouble(2, 100).putTrouble(5, 90),
                from(2).putTrouble(3, 10),
                from(3).putTrouble(5, 100),
                from(4).putTrouble(5, 100),
                from(5));

        assertThat(judgement.evictions()).map(Eviction::getId).containsExactly(5L, 2L);
    }

    @Test
    void a_roll_call_is_needed_if_silent_members_could_change_who_goes() {
        var byHalf = judge(4, from(1).putTrouble(4, 100), from(2).putTrouble(4, 100));
        var onlyForSilence = judge(3, from(2).putTrouble(1, 100), from(3));
        var forItsLinks = judge(3, from(2).putTrouble(1, 100), from(3).putTrouble(1, 100));

        assertThat(byHalf.isFinal()).isFalse();
        assertThat(onlyForSilence.ids()).containsExactly(1L);
        assertThat(onlyForSilence.isFinal()).isFalse();
        assertThat(causes(forItsLinks)).containsExactly("1 LATE");
        assertThat(forItsLinks.isFinal()).isTrue();
        assertThat(forItsLinks.isProven()).isFalse();
    }

    static PeerReport.Builder from(long observer) {
        return PeerReport.newBuilder().setObserver(observer);
    }

    /** The ids begin at 1 with the oldest member. */
    static List<StoreMember> members(int size) {
        return LongStream.rangeClosed(1, size)
                .mapToObj(id -> StoreMember.newBuilder().setId(id).build())
                .toList();
    }

    static Map<Long, PeerReport> byObserver(PeerReport.Builder... reports) {
        return Stream.of(reports).collect(Collectors.toMap(PeerReport.Builder::getObserver, PeerReport.Builder::build));
    }

    private static Judgement judge(int size, PeerReport.Builder... reports) {
        return Judgement.of(members(size), byObserver(reports));
    }

    private static List<String> causes(Judgement judgement) {
        return judgement.evictions().stream()
                .map(eviction -> eviction.getId() + " " + eviction.getCause())
                .toList();
    }
}
