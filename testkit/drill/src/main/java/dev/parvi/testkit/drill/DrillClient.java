package dev.parvi.testkit.drill;

import dev.parvi.testkit.harness.EntityRequest;
import dev.parvi.testkit.harness.RetryingClient;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;

/**
 * One client of a drill. It sends commands and some queries, one after the other. Each random request is a function of the seed, the client
 * and a counter, so it can be rebuilt.
 */
final class DrillClient {
    private static final int QUERY_ONE_IN = 8;

    private final Plan plan;
    private final RetryingClient client;
    private final Map<Key, EntityRequest> chosen;
    private long count;

    /** @param chosen receives the requests that do not follow from their keys */
    DrillClient(Plan plan, RetryingClient client, Map<Key, EntityRequest> chosen) {
        this.plan = plan;
        this.client = client;
        this.chosen = chosen;
    }

    void sendRandom() {
        var key = nextKey();
        var choice = Choice.of(plan, key);
        if (choice.isQuery()) client.query(choice.id(), choice.request());
        else client.command(choice.id(), choice.request(), key.toString());
    }

    /** Sends this command instead of a random one. Returns whether it was acknowledged. */
    boolean send(String id, EntityRequest request) {
        var key = nextKey();
        chosen.put(key, request);
        return client.command(id, request, key.toString()).isPresent();
    }

    private Key nextKey() {
        return new Key(client.number(), count++);
    }

    /** Returns the random numbers of one request. */
    static Random randomOf(long seed, Key key) {
        var mixed = (seed * 1_000_003 + key.client()) * 1_000_003 + key.count();
        // The finalizer of SplitMix64. Without it, similar seeds would start with the same numbers.
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return new Random(mixed ^ (mixed >>> 31));
    }

    /** The entity and the request that follow from a key. */
    record Choice(boolean isQuery, String id, EntityRequest request) {
        static Choice of(Plan plan, Key key) {
            var random = randomOf(plan.seed(), key);
            var isQuery = plan.requests().hasQueries() && random.nextInt(QUERY_ONE_IN) == 0;
            var id = plan.idPrefix() + random.nextInt(plan.ids());
            return new Choice(
                    isQuery,
                    id,
                    isQuery ? plan.requests().query(random) : plan.requests().command(random));
        }
    }

    /** The idempotency key. It identifies the client and the request, so that the request can be rebuilt. */
    record Key(int client, long count) {
        private static final Pattern FORM = Pattern.compile("c\\d+-\\d+");

        /** Returns whether the key is from a client of a drill. */
        static boolean isValid(String text) {
            return FORM.matcher(text).matches();
        }

        static Key of(String text) {
            var parts = text.substring(1).split("-", 2);
            return new Key(Integer.parseInt(parts[0]), Long.parseLong(parts[1]));
        }

        @Override
        public String toString() {
            return "c" + client + "-" + count;
        }
    }
}
