package dev.parvi.bench;

import dev.parvi.client.ParviClient;
import dev.parvi.samples.bank.Balance;
import dev.parvi.samples.bank.DepositRequest;
import java.net.URI;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntConsumer;

/** The call of a {@link LoadGenerator} that deposits into a random account. The callers are divided among the Java clients. */
public record Deposits(List<ParviClient> through, String prefix, int accounts) implements IntConsumer {
    private static final DepositRequest REQUEST =
            DepositRequest.newBuilder().setAmount(1).build();

    /** Creates one with a client of its own. Another class loader calls it for an earlier release. */
    public static IntConsumer to(String url, int accounts) {
        return new Deposits(List.of(ParviClient.connect(URI.create(url))), "a", accounts);
    }

    @Override
    public void accept(int caller) {
        through.get(caller % through.size())
                .command(
                        "account",
                        prefix + ThreadLocalRandom.current().nextInt(accounts),
                        "deposit",
                        REQUEST,
                        Balance.getDefaultInstance())
                .send();
    }
}
