package dev.parvi.samples.bank;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.samples.playback.PlaybackEntity;
import dev.parvi.samples.transfers.StartRequest;
import dev.parvi.samples.transfers.TransferEntity;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.AccessRules;
import dev.parvi.testkit.cluster.Caller;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AccountAccessIT {
    private final AccessRules rules = AccessRules.of(AccountEntity.TYPE);
    private final Caller alice = Caller.of("alice");
    private final Caller teller = Caller.of("tom", "teller");

    @Test
    void only_the_owner_withdraws() {
        var request = WithdrawRequest.newBuilder().setAmount(30).build();
        assertThat(rules.mayCall(alice, "Withdraw", "alice", request)).isTrue();
        assertThat(rules.mayCall(teller, "Withdraw", "alice", request)).isFalse();
    }

    @Test
    void a_rule_reads_the_request() {
        var transfers = AccessRules.of(TransferEntity.TYPE);
        var request = StartRequest.newBuilder().setFrom("alice").build();
        assertThat(transfers.mayCall(alice, "Start", "t1", request)).isTrue();
        assertThat(transfers.mayCall(teller, "Start", "t1", request)).isFalse();
    }

    @Test
    void a_deletion_needs_its_own_rule() {
        assertThat(AccessRules.of(PlaybackEntity.TYPE).mayDelete(alice, "alice"))
                .isTrue();
        assertThat(AccessRules.of(PlaybackEntity.TYPE).mayDelete(alice, "bob")).isFalse();
        assertThat(AccessRules.of(PlaybackEntity.TYPE).mayDelete(Caller.ANONYMOUS, "bob"))
                .isFalse();
        assertThat(rules.mayDelete(alice, "alice")).isFalse();
    }

    @Test
    void a_mistake_in_the_test_is_not_a_refusal() {
        assertThatThrownBy(() -> rules.mayCall(alice, "withdraw", "alice", WithdrawRequest.getDefaultInstance()))
                .hasMessage("account has no rpc withdraw, but Deposit, Get, Withdraw");
        assertThatThrownBy(() -> rules.mayCall(alice, "Withdraw", "alice", GetRequest.getDefaultInstance()))
                .hasMessage("Withdraw takes a WithdrawRequest, not a GetRequest");
    }

    @Test
    @ClusterTest(nodes = 1, inOneJvm = true, signIn = true)
    void a_node_decides_the_same_for_the_tokens_of_the_callers(TestCluster cluster) throws IOException {
        var account = cluster.url() + "/account";
        assertThat(status(account + "/alice", "Authorization", "Bearer " + alice.token()))
                .isEqualTo(200);
        assertThat(status(account + "/alice")).isEqualTo(401);

        for (var caller : List.of(alice, teller, Caller.of("bob"))) {
            String[] header = {"Authorization", "Bearer " + caller.token()};
            assertThat(status(account + "/alice", header))
                    .isEqualTo(rules.mayCall(caller, "Get", "alice", GetRequest.getDefaultInstance()) ? 200 : 403);
            assertThat(status(account + "/alice/events", header))
                    .isEqualTo(rules.mayReadHistory(caller, "alice") ? 200 : 403);
            assertThat(status(account, header)).isEqualTo(rules.mayList(caller) ? 200 : 403);
        }
    }

    private static int status(String url, String... headers) throws IOException {
        return TestNode.send("GET", url, "", headers).statusCode();
    }
}
