package dev.parvi.samples.billing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.Empty;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.Rejection;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Takes the provider's webhook to a signal. Any controller of an application can call it with the raw body. */
record Webhook(EntityClient client, String secret) {
    /** Returns the status for the provider, which repeats the request after an exception. */
    int receive(byte[] body, String signature) throws GeneralSecurityException, IOException {
        var mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(secret.getBytes(UTF_8), "HmacSHA256"));
        var expected = HexFormat.of().formatHex(mac.doFinal(body));
        if (!MessageDigest.isEqual(expected.getBytes(UTF_8), signature.getBytes(UTF_8))) return 401;
        var event = new ObjectMapper().readTree(body);
        var subscriptions =
                SubscriptionClient.of(client).withKey(event.required("id").asText());
        try {
            subscriptions
                    .blocking()
                    .settle(event.requiredAt("/data/subscription").asText(), Empty.getDefaultInstance());
        } catch (Rejection rejection) {
            // The process has ended, so a repetition would not help.
            if (rejection.code() != Rejection.Code.FAILED_PRECONDITION) throw rejection;
        }
        return 204;
    }
}
