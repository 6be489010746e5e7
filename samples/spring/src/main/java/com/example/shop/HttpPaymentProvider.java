package com.example.shop;

import dev.parvi.entity.StepFailed;
import java.io.IOException;
import java.util.Map;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import org.springframework.web.client.RestClient;

/** Calls the provider. A 402 declines a purchase. After any other failure, the step gets another attempt. */
@Component
final class HttpPaymentProvider implements PaymentProvider {
    private final RestClient provider;

    HttpPaymentProvider(@Value("${shop.payments}") String url) {
        this.provider = RestClient.create(url);
    }

    @Override
    public void screen(String key, String buyer) {
        post("/screenings", key, Map.of("buyer", buyer));
    }

    @Override
    public void charge(String key, String purchase, String buyer, long cents) {
        post("/charges", key, Map.of("purchase", purchase, "buyer", buyer, "cents", cents));
    }

    @Override
    public void revoke(String charge) {
        post("/refunds", "revoke/" + charge, Map.of("charge", charge));
    }

    @Override
    public void refund(String purchase) {
        post("/refunds", "refund/" + purchase, Map.of("purchase", purchase));
    }

    private void post(String path, String key, Map<String, ?> body) {
        provider.post()
                .uri(path)
                .header("Idempotency-Key", key)
                .contentType(MediaType.APPLICATION_JSON)
                .body(body)
                .retrieve()
                .onStatus(status -> !status.is2xxSuccessful(), (request, response) -> {
                    if (response.getStatusCode().value() == 402 && !path.equals("/refunds"))
                        throw new StepFailed("the provider has declined");
                    throw new IOException("the provider has answered " + response.getStatusCode());
                })
                .toBodilessEntity();
    }
}
