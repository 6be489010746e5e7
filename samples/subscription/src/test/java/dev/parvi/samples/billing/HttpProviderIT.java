package dev.parvi.samples.billing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import org.junit.jupiter.api.Test;

final class HttpProviderIT {
    @Test
    void a_bad_request_declines_a_charge_but_fails_a_revocation() throws IOException, InterruptedException {
        try (var server = new ProviderServer(0)) {
            var provider = Provider.at(server.url());
            var payment = provider.charge("key", BillingService.card("invalid"), Bill.getDefaultInstance());

            assertThat(payment.status()).isEqualTo(Payment.Status.DECLINED);
            assertThatIOException().isThrownBy(() -> provider.revoke("other", "invalid"));
        }
    }
}
