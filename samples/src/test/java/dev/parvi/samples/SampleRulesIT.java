package dev.parvi.samples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.Entity;
import dev.parvi.http.routes.TypeAccess;
import dev.parvi.samples.bank.AccountEntity;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.samples.rides.DriverEntity;
import dev.parvi.samples.rides.EarnRequest;
import dev.parvi.samples.rides.MoveRequest;
import dev.parvi.samples.rides.SettleRequest;
import dev.parvi.samples.wires.Wire;
import dev.parvi.testkit.cluster.AccessRules;
import dev.parvi.testkit.cluster.Caller;
import java.util.ServiceLoader;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Samples are copied, so their rules must be safe. */
@NullMarked
final class SampleRulesIT {
    private static final Caller BOB = Caller.of("bob");

    @Test
    void every_rpc_has_a_rule() {
        assertThat(ServiceLoader.load(Entity.class))
                .hasSizeGreaterThan(8)
                .allSatisfy(entity ->
                        assertThat(TypeAccess.withoutRule(entity.type())).isEmpty());
        assertThat(TypeAccess.withoutRule(new Wire().type())).isEmpty();
    }

    @Test
    void the_reply_to_a_deposit_reveals_no_other_balance() {
        var rules = AccessRules.of(AccountEntity.TYPE);
        assertThat(rules.mayCall(BOB, "Deposit", "eve", DepositRequest.getDefaultInstance()))
                .isFalse();
    }

    @Test
    void a_driver_neither_pays_himself_nor_sees_what_another_is_owed() {
        var rules = AccessRules.of(DriverEntity.TYPE);
        assertThat(rules.mayCall(BOB, "Earn", "bob", EarnRequest.getDefaultInstance()))
                .isFalse();
        assertThat(rules.mayCall(BOB, "Settle", "bob", SettleRequest.getDefaultInstance()))
                .isFalse();
        assertThat(rules.mayCall(BOB, "Move", "eve", MoveRequest.getDefaultInstance()))
                .isFalse();
        assertThat(rules.mayCall(BOB, "Move", "bob", MoveRequest.getDefaultInstance()))
                .isTrue();
    }
}
