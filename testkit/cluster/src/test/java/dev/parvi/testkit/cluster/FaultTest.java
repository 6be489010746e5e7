package dev.parvi.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.parvi.testkit.Link;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FaultTest {
    @Test
    void a_fault_is_identified_by_its_notation() {
        assertThat(Fault.kill("A"))
                .hasToString("kill A")
                .isEqualTo(Fault.kill("A"))
                .isNotEqualTo(Fault.kill("B"));
        assertThat(Fault.partition("A,B|C"))
                .hasToString("partition A B | C")
                .isEqualTo(Fault.partition("A B | C"))
                .hasSameHashCodeAs(Fault.partition("A B | C"));
        assertThat(Fault.cut("A", "B")).hasToString("cut A -> B");
        assertThat(Fault.bridge("A", "B", "C")).hasToString("bridge A - B - C");
        assertThat(Fault.lose("A", "B", 0.2)).hasToString("lose A -> B 0.2");
        assertThat(Fault.flap("A", "B", 3, Duration.ofSeconds(2))).hasToString("flap A - B 3 x 2000 ms");
        assertThat(Fault.heal()).hasToString("heal");
        assertThat(Fault.starve("A", 0.2)).hasToString("starve A 0.2");
        assertThat(Fault.feed("A")).hasToString("feed A");
        assertThat(Fault.stopStore()).hasToString("stop store");
        assertThat(Fault.thawStore()).hasToString("thaw store");
        assertThat(Fault.losePower()).hasToString("power loss");
        assertThat(Fault.slowDisk(Duration.ofMillis(20))).hasToString("slow disk 20 ms");
        assertThat(Fault.jumpClock("A", Duration.ofHours(-1))).hasToString("jump A PT-1H");
        assertThat(Fault.driftClock("A", 1.1)).hasToString("drift A 1.1");
        assertThat(Fault.exhaustHeap("A")).hasToString("exhaust A");
        assertThat(Fault.ring("A", "B", "C", "D")).hasToString("ring A B C D");
        assertThat(Fault.delay("A", "B", Duration.ZERO, Duration.ofSeconds(1)))
                .hasToString("delay A -> B 0 to 1000 ms");
        assertThat(Fault.reorder("A", "B", 0.1)).hasToString("reorder A -> B 0.1");
        assertThat(Fault.corrupt("A", "B", 0.1)).hasToString("corrupt A -> B 0.1");
    }

    @Test
    void a_fault_lists_its_requirements() {
        for (var fault :
                List.of(Fault.kill("A"), Fault.terminate("A"), Fault.restart("A"), Fault.add("D"), Fault.remove("D")))
            assertThat(fault.needs()).isEqualTo(Needs.NODES);
        assertThat(Fault.freeze("A").needs()).isEqualTo(Needs.PROCESSES);
        assertThat(Fault.partition("A | B").needs()).isEqualTo(Needs.NETWORK);
        assertThat(Fault.flap("A", "B", 1, Duration.ofSeconds(1)).needs()).isEqualTo(Needs.NETWORK);
        assertThat(Fault.starve("A", 1).needs()).isEqualTo(Needs.CPU);
        assertThat(Fault.stopStore().needs()).isEqualTo(Needs.STORE);
        assertThat(Needs.STORE.missing()).isEmpty();
        assertThat(Fault.failDisk().needs()).isEqualTo(Needs.DISK);
        assertThat(Fault.setClockRight("A").needs()).isEqualTo(Needs.CLOCK);
        assertThat(Fault.exhaustHeap("A").needs()).isEqualTo(Needs.PROCESSES);
        assertThat(Fault.ring("A", "B", "C", "D").needs()).isEqualTo(Needs.NETWORK);
        assertThat(Fault.delay("A", "B", Duration.ZERO, Duration.ofSeconds(1)).needs())
                .isEqualTo(Needs.PACKETS);
        assertThat(Fault.reorder("A", "B", 1).needs()).isEqualTo(Needs.PACKETS);
        assertThat(Fault.corrupt("A", "B", 1).needs()).isEqualTo(Needs.PACKETS);
    }

    @Test
    void every_fault_can_be_repaired() {
        assertThat(Fault.kill("A").undo()).contains(Fault.restart("A"));
        assertThat(Fault.terminate("A").undo()).contains(Fault.restart("A"));
        assertThat(Fault.freeze("A").undo()).contains(Fault.thaw("A"));
        assertThat(Fault.starve("A", 0.2).undo()).contains(Fault.feed("A"));
        for (var fault : List.of(
                Fault.partition("A | B"),
                Fault.cut("A", "B"),
                Fault.bridge("A", "B", "C"),
                Fault.lose("A", "B", 0.2),
                Fault.corrupt("A", "B", 0.2))) assertThat(fault.undo()).contains(Fault.heal());
        assertThat(Fault.flap("A", "B", 1, Duration.ofSeconds(1)).undo()).isEmpty();
        assertThat(Fault.thaw("A").undo()).isEmpty();
        assertThat(Fault.stopStore().undo()).contains(Fault.startStore());
        assertThat(Fault.freezeStore().undo()).contains(Fault.thawStore());
        for (var fault : List.of(Fault.failDisk(), Fault.slowDisk(Duration.ofSeconds(1))))
            assertThat(fault.undo()).contains(Fault.mendDisk());
        assertThat(Fault.fillDisk().undo()).contains(Fault.clearDisk());
        assertThat(Fault.jumpClock("A", Duration.ofHours(1)).undo()).contains(Fault.setClockRight("A"));
        assertThat(Fault.add("D", "E").undo()).contains(Fault.remove("D", "E"));
    }

    @Test
    void disks_and_clocks_fail_within_bounds() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fault.slowDisk(Duration.ZERO))
                .withMessage("the delay of a slow disk is from a millisecond to a minute, not PT0S");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fault.jumpClock("A", Duration.ofDays(1_000)))
                .withMessageContaining("by at most a year");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fault.driftClock("A", 0))
                .withMessageContaining("a factor of 0.1 to 10");
    }

    @Test
    void invalid_arguments_are_refused_with_a_suggestion() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fault.partition("A B C"))
                .withMessageContaining("two sides");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fault.partition("A |"))
                .withMessageContaining("two sides");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fault.partition("A B | B C"))
                .withMessage("a node is on two sides of \"A B | B C\"");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fault.cut("A", "A"))
                .withMessageContaining("itself");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fault.lose("A", "B", 0))
                .withMessageContaining("above 0");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fault.lose("A", "B", Double.NaN))
                .withMessageContaining("above 0");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fault.starve("A", 0))
                .withMessage("the share of a CPU is from 0.01 to 1, not 0.0");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fault.starve("A", 1.5))
                .withMessageContaining("from 0.01 to 1");
    }

    @Test
    void flapping_is_bounded() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fault.flap("A", "B", 0, Duration.ofSeconds(1)))
                .withMessage("a link flaps 1 to 1000 times, not 0");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fault.flap("A", "B", 1_001, Duration.ofMillis(20)))
                .withMessageContaining("1 to 1000 times");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fault.flap("A", "B", 5, Duration.ofMillis(10)))
                .withMessageContaining("every 20 ms or slower");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fault.flap("A", "B", 1_000, Duration.ofSeconds(1)))
                .withMessageContaining("10 minutes at most");
    }

    @Test
    void a_ring_has_four_different_nodes_or_more() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fault.ring("A", "B", "C"))
                .withMessage("a ring has at least 4 nodes, not 3: in a smaller one, all nodes are neighbours");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fault.ring("A", "B", "C", "A"))
                .withMessage("a node is twice in the ring A B C A");
    }

    /** {@code LoopbackNetworkIT} tests the commands for the kernel. */
    @Test
    void each_node_of_a_ring_reaches_two_others() {
        for (var nodes : List.of(List.of("A", "B", "C", "D"), List.of("E", "A", "D", "B", "C")))
            for (var n = 0; n < nodes.size(); n++) {
                var node = nodes.get(n);
                var next = nodes.get((n + 1) % nodes.size());
                var cut = Link.beyondNeighbours(nodes);
                assertThat(cut).doesNotContain(new Link(node, next), new Link(next, node));
                assertThat(cut.stream().filter(link -> link.from().equals(node)))
                        .hasSize(nodes.size() - 3);
                assertThat(cut.stream().filter(link -> link.to().equals(node))).hasSize(nodes.size() - 3);
            }
    }

    @Test
    void packet_faults_have_limits() {
        for (var wrong : List.of(
                List.of(Duration.ofMillis(-1), Duration.ofMillis(5)),
                List.of(Duration.ofMillis(5), Duration.ofMillis(4)),
                List.of(Duration.ZERO, Duration.ZERO),
                List.of(Duration.ZERO, Duration.ofSeconds(11))))
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Fault.delay("A", "B", wrong.get(0), wrong.get(1)))
                    .withMessageContaining("from 0 ms to 10000 ms, the shorter one first");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fault.delay("A", "A", Duration.ZERO, Duration.ofSeconds(1)))
                .withMessageContaining("itself");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fault.reorder("A", "B", 1.1))
                .withMessage("the share of reordered packets is above 0 and up to 1, not 1.1");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fault.corrupt("A", "B", 0))
                .withMessage("the share of corrupted packets is above 0 and up to 1, not 0.0");
    }
}
