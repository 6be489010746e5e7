package dev.parvi.samples.billing;

import java.io.IOException;
import java.net.URI;

/** The payment provider. It executes the first request with each key, and answers later ones with that outcome, even if their card or price differs. */
interface Provider {
    static Provider at(URI url) {
        return new HttpProvider(url);
    }

    /** Sends a request, and returns the text of its answer. */
    String post(String key, String operation, Object... arguments) throws IOException, InterruptedException;

    default Payment charge(String key, Card card, Bill bill) throws IOException, InterruptedException {
        var answer = post(key, "charge", card.getToken(), bill.getCents(), bill.getPlan());
        return Payment.parse(answer, bill.getCents(), bill.getPlan());
    }

    /** Returns what has become of a pending payment. */
    default Payment ask(String key, Payment pending) throws IOException, InterruptedException {
        return Payment.parse(post(key, "ask", pending.id()), pending.cents(), pending.plan());
    }

    /** Refunds the charge if there is one, and refuses its key from now on. */
    default void revoke(String key, String chargeKey) throws IOException, InterruptedException {
        post(key, "revoke", chargeKey);
    }

    /** Asks the customer for another card. */
    default void mail(String key, String customer) throws IOException, InterruptedException {
        post(key, "mail", customer);
    }
}
